"""The commands of `coopd` by task, and their former spellings, which keep working."""

from cyclopts import App

from node.cli.command_table import CommandTable, Subcommands

SECTIONS: dict[str, dict[str, str | Subcommands]] = {
    "Set up": {
        "found": "found:found_app",
        "join": "join:join",
        "init": "init:init",
        "keys": "keys:keys_app",
        "config": "settings:config_app",
        "service": "systemd_unit:service",
        "proxy": "proxy:proxy",
        "prometheus": "prometheus:prometheus_app",
        "check": "check:check",
    },
    "Run": {
        "run": "run:run",
        "gateway": "run:gateway",
        "status": "status:status",
        "health": "status:health",
        "clock": "clock:clock_app",
        "top": "top:top",
        "jobs": "jobs:list_jobs",
        "backup": "backup:backup_app",
        "snapshot": "snapshot:snapshot_app",
        "db": "database:db_app",
        "rejoin": "rejoin:rejoin",
        "notify": "notify_commands:notify_app",
        "bank": "bank_commands:bank_app",
        "relay": "relay:relay",
    },
    "Back office": {
        "import": Subcommands(
            "Import existing records from spreadsheets and exports.",
            {
                "check": "import_check:read",
                "resolve": "import_check:answer",
                "product": "import_product:product",
                "build": "import_load:make",
                "load": "import_load:load",
                "letters": "import_letters:letters",
                "archive": "import_archive:seal",
                "extract": "import_archive:unseal",
                "reconcile": "import_reconcile:compare",
                "ui": "import_page.page_command:page",
            },
        ),
        "export": "export:export",
        "indicators": "indicators:watch",
        "year": Subcommands(
            "Close a business year and plan the distribution of its surplus.",
            {
                "close": "year_close:close",
                "preview": "year_plan:try_plan",
                "plan": "year_plan:plan",
                "report": "year_report:report",
                "dormant": "dormant:silent",
            },
            default="year_close:show_year",
        ),
        "audit": "audit_commands:audit_app",
    },
    "Network changes": {
        "peers": "peers:peers_app",
        "validator": Subcommands(
            "Manage this node as a validator.",
            {
                "ls": "rotation:validator_ls",
                "ready": "validator:validator_ready",
                "rotate": "rotation:validator_rotate",
                "evidence": "validator:validator_evidence",
                "reinstate": "validator:validator_lift",
            },
        ),
        "consensus": Subcommands(
            "Show or change the consensus engine and the validators that certify blocks.",
            {
                "status": "consensus:consensus_status",
                "migrate": "consensus:migrate_app",
                "restart": "restart:restart_app",
            },
        ),
        "params": "params:params_app",
        "contract": "contract:contract_app",
    },
    "Testing": {
        "localnet": "localnet:localnet_app",
        "bench": "load:load_app",
    },
}

ALIASES = {
    "audit forget": "audit erase-pseudonyms",
    "audit letters": "audit confirmations",
    "books": "import",
    "import answer": "import resolve",
    "import compare": "import reconcile",
    "import make": "import build",
    "import page": "import ui",
    "import read": "import check",
    "import seal": "import archive",
    "import unseal": "import extract",
    "contract newer": "contract upgrades",
    "keys seal": "keys encrypt",
    "keys unseal": "keys decrypt",
    "load": "bench",
    "localnet cut": "localnet partition",
    "validator lift": "validator reinstate",
    "watch": "indicators",
    "year silent": "year dormant",
    "year try": "year preview",
}

TABLE = CommandTable(__name__, SECTIONS, ALIASES)


def __getattr__(name: str) -> App:
    """Load a command for cyclopts."""
    return TABLE.load(name)
