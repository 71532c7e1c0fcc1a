"""Numbers that differ from commit to commit: they choose the shards and seed the random tests."""

import hashlib
import subprocess
from pathlib import Path

ROOT = Path(__file__).parents[2]


def ask_git(root: Path, *arguments: str) -> str:
    """Return what git prints, or nothing if it fails, is not installed, or the project is an export."""
    if not (root / ".git").exists():
        return ""
    try:
        done = subprocess.run(["git", *arguments], cwd=root, capture_output=True, text=True, check=False)
    except FileNotFoundError:
        return ""
    return done.stdout.strip() if done.returncode == 0 else ""


def derive_seed(root: Path = ROOT) -> int:
    """Return the first digits of the commit's hash. An export has none, so its source is hashed instead."""
    digest = ask_git(root, "rev-parse", "HEAD")
    if not digest:
        sources = sorted(path for name in ("node", "protocol") for path in (root / name).rglob("*.py"))
        digest = hashlib.sha256(b"".join(path.read_bytes() for path in sources)).hexdigest()
    return int(digest[:7], 16)


def derive_turn(root: Path = ROOT) -> int:
    """Return the number of commits, so that shards run in order. Without the full history, the seed."""
    if ask_git(root, "rev-parse", "--is-shallow-repository") != "false":
        return derive_seed(root)
    return int(ask_git(root, "rev-list", "--count", "HEAD") or derive_seed(root))


def list_changed(root: Path = ROOT) -> set[str]:
    """List the files that differ from the parent commit; none if there is no history."""
    return set(ask_git(root, "diff", "--name-only", "HEAD~1", "--").splitlines())


def hash_files(root: Path = ROOT) -> str:
    """Hash the project's files, committed or not, apart from the durations that a run may write."""
    listed = ask_git(root, "ls-files", "-z", "--cached", "--others", "--exclude-standard")
    paths = {root / name for name in listed.split("\0")} if listed else root.glob("[!.]*/**/*")
    digest = hashlib.sha256()
    for path in sorted(paths):
        if path.is_file() and path.suffix != ".pyc" and path.name != "durations.txt":
            digest.update(bytes(path.relative_to(root)) + hashlib.sha256(path.read_bytes()).digest())
    return digest.hexdigest()
