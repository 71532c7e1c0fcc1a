"""Bugs to plant around the engines: what decides an epoch, what is stored and signed, what a member believes.

The engines' own, and the form of all, are in `planted.py`.
"""

from tests.simulation.planted import BFT, LIGHT, T_LIGHT, Mutant

EPOCHS = "protocol/contracts/registry/epochs.py"
EPOCH_CHAIN = "node/client/verify/epochs.py"
BLOCKS = "node/store/blocks.py"
DRIVER = "node/daemon/consensus/driver.py"
SIGNER = "node/daemon/consensus/signer.py"
PERMISSION = "node/daemon/consensus/signing_permission.py"
RETIREMENT = "node/daemon/monitoring/key_expiry.py"
HELD = "node/daemon/consensus/next_epoch_frames.py"

T_REGISTRY = "tests/protocol/contracts/test_registry.py::"
T_REACH = "tests/protocol/contracts/test_voting_reach.py::"
T_EPOCH_CHAIN = "tests/node/client/verify/test_epochs.py::"
T_STORE = "tests/node/store/test_store.py::"
T_LOST = "tests/protocol/consensus/test_bft_lost.py::"
T_SIGNER = "tests/node/daemon/consensus/test_signer.py::"
T_PERMISSION = "tests/node/daemon/consensus/test_signing_permission.py::"

_SEAL_IS_DUE = "height < pending.change.seal_height or time < pending.change.not_before"

AROUND = (
    # --- what decides an epoch
    Mutant(
        "epoch-two-changes-at-once",
        EPOCHS,
        "    if pending is not None:\n        fail(RegistryError.CHANGE_PENDING",
        "    if False:\n        fail(RegistryError.CHANGE_PENDING",
        T_REGISTRY + "test_one_change_at_a_time",
    ),
    Mutant(
        "epoch-bft-of-three",
        EPOCHS,
        "if engine == EngineKind.BFT and len(consensus_keys)",
        "if False and len(consensus_keys)",
        T_REGISTRY + "test_bft_needs_four",
    ),
    Mutant(
        "epoch-readiness-never-ages",
        EPOCHS,
        "if row is None or height - row.synced_height > age_max:",
        "if row is None:",
        T_REGISTRY + "test_readiness_is_said_and_recent",
    ),
    Mutant(
        "epoch-readiness-in-anothers-name",
        EPOCHS,
        "    if not crypto.verify(consensus_key, compute_ready_digest(node_key, consensus_key), proof):",
        "    if False:",
        T_REGISTRY + "test_readiness_is_said_under_both_keys",
    ),
    Mutant(
        "epoch-of-the-suspended",
        EPOCHS,
        "        conduct.check_not_suspended(view, one.operator, one.consensus_key, one.node_key)\n",
        "        pass\n",
        "tests/protocol/contracts/test_conduct.py::test_a_suspended_operator_is_in_no_next_epoch",
    ),
    Mutant(
        "epoch-sealed-before-its-height",
        EPOCHS,
        _SEAL_IS_DUE,
        "time < pending.change.not_before",
        T_REGISTRY + "test_a_decided_change_seals_after_its_delay",
    ),
    Mutant(
        "epoch-sealed-before-its-time",
        EPOCHS,
        _SEAL_IS_DUE,
        "height < pending.change.seal_height",
        T_REGISTRY + "test_a_seal_can_wait_for_a_time",
    ),
    Mutant(
        "epoch-back-to-raft-at-once",
        EPOCHS,
        "earliest = ctx.environment.time + get_value(ctx.view, RAFT_RETURN)",
        "earliest = 0",
        T_REGISTRY + "test_back_to_raft_takes_seven_days",
    ),
    Mutant(
        "epoch-back-to-raft-by-any-door",
        EPOCHS,
        "if engine == EngineKind.RAFT and _runs_bft(ctx):",
        "if False:",
        T_REGISTRY + "test_the_way_back_has_a_door_of_its_own_and_so_has_its_cancelling",
    ),
    Mutant(
        "epoch-of-members-cancelled-by-the-council",
        "protocol/contracts/registry/authority.py",
        "if decided_by_members and not is_by_members(ctx):",
        "if False:",
        T_REACH + "test_no_council_cancels_what_members_decided",
    ),
    Mutant(
        "epoch-change-happens-twice",
        EPOCHS,
        "    clear_change(view)\n    return EpochRecord(",
        "    return EpochRecord(",
        T_REGISTRY + "test_a_decided_change_seals_after_its_delay",
    ),
    # --- what a member believes
    Mutant(
        "light-client-of-another-chain",
        LIGHT,
        "    if header.genesis_hash != trust.genesis_hash:",
        "    if False:",
        T_LIGHT + "test_each_lie_is_refused_with_its_step",
    ),
    Mutant(
        "light-client-skips-an-epoch",
        LIGHT,
        "    if not is_next:",
        "    if False:",
        T_LIGHT + "test_no_other_header_crosses",
    ),
    Mutant(
        "light-client-accepts-any-restart",
        LIGHT,
        "        if needs_acceptance(trust, seal, next_record):",
        "        if False:",
        "tests/node/cli/operator/test_restart.py::test_a_client_refuses_until_its_owner_accepts",
    ),
    Mutant(
        "light-client-falls-back-to-raft",
        EPOCH_CHAIN,
        "        self._check_engines(header.epoch)\n",
        "",
        T_EPOCH_CHAIN + "test_a_step_back_to_raft_needs_its_owner",
    ),
    Mutant(
        "light-client-follows-the-old-quorum",
        EPOCH_CHAIN,
        "        if header.epoch < len(self._ends):",
        "        if False:",
        T_EPOCH_CHAIN + "test_the_old_quorum_certifies_nothing_after_its_seal",
    ),
    Mutant(
        "light-client-blind-to-a-fork",
        EPOCH_CHAIN,
        "            if known is not None and is_there and ",
        "            if known is not None and False and ",
        T_EPOCH_CHAIN + "test_two_final_headers_of_one_height_are_evidence_and_an_old_state_is_refused",
    ),
    Mutant(
        "light-client-forgets-what-it-proved",
        EPOCH_CHAIN,
        "        for known in (self._newest, self._kept.get(header.height)):",
        "        for known in (self._newest,):",
        T_EPOCH_CHAIN + "test_a_header_below_the_newest_is_remembered",
    ),
    Mutant(
        "light-client-shown-an-old-state",
        EPOCH_CHAIN,
        "proof.header.height < self._newest.header.height:",
        "False:",
        T_EPOCH_CHAIN + "test_two_final_headers_of_one_height_are_evidence_and_an_old_state_is_refused",
    ),
    # --- what is stored and signed
    Mutant(
        "safety-record-kept-over-the-seal",
        BLOCKS,
        "        txn.delete(META, SAFETY_KEY)\n        epoch =",
        "        epoch =",
        T_STORE + "test_the_safety_record_is_replaced_and_ends_with_its_epoch",
    ),
    Mutant(
        "safety-record-dropped-by-every-block",
        BLOCKS,
        "        txn.delete(META, SAFETY_KEY)\n        epoch = record.number\n",
        "        epoch = record.number\n    txn.delete(META, SAFETY_KEY)\n",
        T_STORE + "test_the_safety_record_is_replaced_and_ends_with_its_epoch",
    ),
    Mutant(
        "record-stored-apart-from-its-seal",
        BLOCKS,
        "        _save_epoch(txn, record)\n        txn.delete(",
        "        txn.delete(",
        T_STORE + "test_the_safety_record_is_replaced_and_ends_with_its_epoch",
    ),
    Mutant(
        "sent-though-it-is-not-durable",
        DRIVER,
        '                await self._write("persist", lambda: self._store.save_safety(data))\n',
        "                await trio.lowlevel.checkpoint()\n",
        "tests/node/daemon/consensus/test_driver.py::test_a_follower_promises_on_disk_before_it_speaks",
    ),
    Mutant(
        "signed-before-it-is-synced",
        SIGNER,
        "                self._save(place, digest)\n            return crypto.sign(self._secret, digest)\n",
        "                signature = crypto.sign(self._secret, digest)\n"
        "                self._save(place, digest)\n"
        "                return signature\n"
        "            return crypto.sign(self._secret, digest)\n",
        T_SIGNER + "test_nothing_is_signed_before_it_is_synced",
    ),
    Mutant(
        "guard-signs-two-contents",
        SIGNER,
        "        if digest != last.digest:",
        "        if False:",
        T_SIGNER + "test_something_else_or_something_before_is_refused",
    ),
    Mutant(
        "lost-vote-cast-again",
        PERMISSION,
        "        if promised > known and promised[0] >= store.head().epoch and not self._signer.is_mute:",
        "        if False:",
        T_PERMISSION + "test_a_vote_whose_record_is_lost_is_not_cast_again",
    ),
    Mutant(
        "copied-key-signs-at-once",
        PERMISSION,
        "            return LISTENING_FOR_KEY()",
        '            return ""',
        T_PERMISSION + "test_a_copy_listens_and_signs_when_nobody_else_does",
    ),
    Mutant(
        "key-destroyed-before-its-grace",
        RETIREMENT,
        "now_ms >= seal[1] + KEY_GRACE_SECONDS * 1_000",
        "now_ms >= seal[1]",
        "tests/node/daemon/monitoring/test_key_expiry.py::test_a_key_goes_when_the_grace_is_over_and_not_before",
    ),
    Mutant(
        "next-epoch-held-without-bound",
        HELD,
        "        if len(same) >= HELD_FRAMES_MAX or same",
        "        if same",
        "tests/node/daemon/consensus/test_next_epoch_frames.py::test_a_height_has_its_bound",
    ),
    # --- who is lost, and who is only slow
    Mutant(
        "lost-round-left-while-it-may-decide",
        BFT,
        " and self._heard.rounds.is_void(self._view)",
        "",
        T_LOST + "test_its_round_is_not_left_while_it_may_decide",
    ),
    Mutant(
        "lost-in-every-round",
        BFT,
        " and self._view < len(self._record.validators)",
        "",
        T_LOST + "test_it_is_waited_for_when_its_turn_comes_again",
    ),
    Mutant(
        "lost-more-than-f",
        BFT,
        "lost if len(lost) < self._heard.rounds.blocking else []",
        "lost",
        T_LOST + "test_who_lost_more_than_f_links_passes_nobody_over",
    ),
)
