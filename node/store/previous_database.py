"""Replace a database, and keep the previous one until the new one has passed its height.

    store           the one in use
    store.next      one that is whole and is about to take its place
    store.before    the one before, with `passed.json`: the height that the new one has to pass

Every replacement goes through here, and the running node removes the old one (`drop_passed`). One that lies
there already has gone further than the one in use, so it stays. The caller holds the lock of the database
(`environment.locked`).
"""

import shutil
from pathlib import Path
from typing import Final

import msgspec

from node.common.files import sync, write_whole

_RECORD: Final = "passed.json"


class PreviousDatabase(msgspec.Struct, frozen=True):
    """What is known of the previous database.

    Args:
        height: the new one has to pass it.
        wants_all_blocks: the new one is to have every block, and may not begin with a snapshot.
    """

    height: int
    wants_all_blocks: bool = False


def former_path(store_path: Path) -> Path:
    """Return where the database before lies."""
    return store_path.with_name(store_path.name + ".before")


def load_former(store_path: Path) -> PreviousDatabase | None:
    """Read what is known of the database before; None when there is none."""
    return _read_note(former_path(store_path))


def set_aside(store_path: Path, former: PreviousDatabase) -> None:
    """Move the database away, so that the node begins anew; there may be none."""
    place = former_path(store_path)
    if store_path.exists() and not place.exists():
        _note(store_path, former)
        store_path.rename(place)
    else:
        place.mkdir(mode=0o700, exist_ok=True)
        known = load_former(store_path)
        highest = max(former.height, known.height if known is not None else 0)
        _note(place, msgspec.structs.replace(former, height=highest))
        _remove(store_path)
    sync(store_path.parent)


def replace_store(store_path: Path, draft: Path, former: PreviousDatabase) -> None:
    """Put a database that was made beside it in the place of this one, which is set aside."""
    finish_replacing(store_path)
    _note(draft, former)
    draft.rename(_next_path(store_path))
    draft.with_name(draft.name + ".lock").unlink(missing_ok=True)
    sync(store_path.parent)
    finish_replacing(store_path)


def finish_replacing(store_path: Path) -> None:
    """Go on where a stop interrupted the replacement of a database."""
    following = _next_path(store_path)
    if following.exists():
        set_aside(store_path, _read_note(following) or PreviousDatabase(0))
        following.rename(store_path)
        sync(store_path.parent)


def drop_passed(store_path: Path, height: int) -> bool:
    """Remove the database before when the one in use has passed it; return whether it was removed."""
    former = load_former(store_path)
    if former is None or height <= former.height:
        return False
    _remove(former_path(store_path))
    return True


def _next_path(store_path: Path) -> Path:
    return store_path.with_name(store_path.name + ".next")


def _note(place: Path, former: PreviousDatabase) -> None:
    write_whole(place / _RECORD, msgspec.json.encode(former))


def _read_note(place: Path) -> PreviousDatabase | None:
    try:
        return msgspec.json.decode((place / _RECORD).read_bytes(), type=PreviousDatabase)
    except (FileNotFoundError, msgspec.MsgspecError, UnicodeDecodeError):
        return None


def _remove(folder: Path) -> None:
    """Remove a folder that may be missing; it loses its name first, so half of it is never found."""
    doomed = folder.with_name(folder.name + ".doomed")
    shutil.rmtree(doomed, ignore_errors=True)
    if folder.exists():
        folder.rename(doomed)
        shutil.rmtree(doomed)
