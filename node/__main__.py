"""The entry point of `coopd` and of `python -m node`."""

from node.common.process.garbage_collection import start_without_collecting


def main() -> None:
    """Run `coopd`."""
    start_without_collecting()
    from node.cli.main import main as run

    run()


if __name__ == "__main__":
    main()
