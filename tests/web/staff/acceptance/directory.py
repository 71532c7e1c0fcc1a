"""Steps 1 to 9: finding, entering and erasing people, and where their names are kept."""

import re
import shutil

from tests.cluster.manual.lakeside import type_coopd
from tests.cluster.manual.stage import DATA
from tests.cluster.real_cluster import wait_until
from tests.web.staff.acceptance.founding import DIRECTORY_NODES, NODES
from tests.web.staff.acceptance.workbook import LEAVER, make_phone
from tests.web.staff.counter_steps import activate, ask, post, write_portrait
from tests.web.staff.test_members import NAME, check_duplicates, fill_in, onboard
from tests.web.staff.test_products import CLICK_IN_ROW
from tests.web.staff.test_till import find_three_ways

TUMAINI = 6
SEARCH = "(m, text) => m.call('directory_search', { text }).then(() => 'answered', (refused) => refused.slug)"
ALL_STORAGE = """(async () => {
  const request = (one) => new Promise((done) => (one.onsuccess = () => done(one.result)));
  const found = [{ ...localStorage }, { ...sessionStorage }, document.cookie];
  for (const { name } of await indexedDB.databases()) {
    const base = await request(indexedDB.open(name));
    for (const store of base.objectStoreNames)
      found.push(await request(base.transaction(store).objectStore(store).getAll()));
    base.close();
  }
  for (const name of await caches.keys())
    for (const response of await (await caches.open(name)).matchAll()) found.push(await response.text());
  return JSON.stringify(found);
})()"""


def newcomer(people):
    """Return the number of the person whom step 2 onboards."""
    return len(people.names) + 1


def step_01_a_teller_finds_a_member_in_three_ways(people):
    teller = people.laptop("teller")
    find_three_ways(teller)
    teller.see("56,412.35", "Shares 48 shares of 500.00 24,000.00", "16,325.66 overdue, 47 days")
    teller.see("Balance of the old books · Shares +24,000.00")


def step_02_the_registrar_onboards_a_person_whom_the_other_node_finds(people):
    number = newcomer(people)
    people.letters[number] = onboard(people, write_portrait(people.folder / "nia.png"), number)
    teller = people.laptop("teller2", "members")
    assert teller.page != people.laptop("registrar").page
    wait_until(lambda: ask(teller, "directory_search", text="nia")["items"], "the record is copied", 0.5)
    teller.find_member("nia", number)
    teller.see(NAME, "0711 222333")


def step_03_duplicates_and_simultaneous_edits(people):
    route, second = f"members/{newcomer(people)}/edit", people.laptop("registrar")
    check_duplicates(second, newcomer(people))
    first = people.laptop("registrar2", route)
    second.go(route)
    for registrar, address in ((second, "Lake Road 1"), (first, "Hill Road 2")):
        fill_in(registrar, address=address)
    first.click("Review changes")
    post(first, "Hill Road 2")
    people.approve("supervisor", NAME, "– → Hill Road 2")
    second.see("Somebody else has changed these details")
    second.click("Review changes")
    second.see("Somebody else has changed these details", "Address: – → Hill Road 2, by Jabari Ndolewa")
    assert not second.run("document.querySelector('dialog').open")


def step_04_a_changed_phone_number_shows_its_author_and_keeps_the_kyc(people):
    registrar = people.laptop("registrar", f"members/{newcomer(people)}/edit")
    fill_in(registrar, phones="0722 000111")
    registrar.click("Review changes")
    post(registrar, "0711 222333 → 0722 000111", "awaits a second officer")
    people.approve("supervisor", NAME, "0711 222333 → 0722 000111")
    registrar.see("Phone numbers 0711 222333 0722 000111 Salma Kiptavo", "KYC verified")


def step_05_activating_a_phone_shows_name_id_and_photo(people):
    number = newcomer(people)
    check, teller = people.scan_letter(number), people.laptop("teller")
    activate(teller, number, check, people.letters[number], people.laptop("treasurer"))
    teller.see(f"Activate phone {check} for {NAME}", "ID card 2345678")
    assert teller.run("document.querySelector('dialog canvas.photo').width") == 120
    teller.sign()
    people.phone(number).see("Hello, Me")


def find_in_files(people, words):
    """Return which of some words, in any case, can be read in the nodes' files, logs and backups."""
    root, found = people.stage.root, set()
    for path in (path for node in NODES for path in (root / f"{node}.log", *(root / node).rglob("*"))):
        content = path.read_bytes().lower() if path.is_file() else b""
        found |= {word for word in words if word.lower().encode() in content}
    return found


def step_06_no_name_or_phone_number_is_in_a_block_log_file_or_browser(people):
    surnames = {name.split()[-1] for name in people.names} | {"Otieno"}
    phones = ["0711 222333", "0722 000111", make_phone(TUMAINI), make_phone(len(people.names))]
    personal = surnames | {one for phone in phones for one in (phone[1:], phone[1:].replace(" ", ""))}
    # The product's name shows that the search can read the ledger.
    assert find_in_files(people, personal | {"Holiday Savings"}) == {"Holiday Savings"}
    assert not (people.stage.get_home("east") / DATA / "directory").exists()
    for who in ("teller", "teller2", "registrar", "registrar2", "supervisor", newcomer(people)):
        device = people.devices[who]
        stored = device.open(device.page + "staff").run(ALL_STORAGE)
        assert "genesisHash" in stored and [word for word in personal if word in stored] == [], who
        device.put_away()


def step_07_who_may_search_and_who_has_opened_a_file(people):
    member = people.phone(TUMAINI)
    assert member.call("rpc", SEARCH, "wambiro") == "rpc.not_yours"
    member.click("Settings", "My details")
    member.see("Tumaini Wambiro", "0700 000010", "Gatoni Tolobe")
    assert "Eshe" not in member.text()

    teller, director = people.laptop("teller2", "members"), people.laptop("director", "products/tills")
    assert teller.call("rpc", SEARCH, "wambiro") == "answered"
    director.run(CLICK_IN_ROW % ("Eshe Tolobe", "End all roles"))
    director.see("The till holds 84,350.00 KES.")
    director.click("The custodian banks it", "Review")
    director.sign("Remove Eshe Tolobe", "as a teller.", button="Send to the board")
    people.approve("director2", "Board resolution", "Eshe Tolobe")
    teller.see("This account holds no office")
    assert teller.call("rpc", SEARCH, "wambiro") == "rpc.not_yours"
    appoint_teller(people, "Eshe Tolobe")  # Step 12 needs her, and the wait is over after step 9.


def appoint_teller(people, name):
    director = people.laptop("director", "products/tills")
    director.click("Appoint a teller")
    director.fill("Teller", name)
    director.keys("Enter")
    director.see(name, "Change")
    director.click("Review")
    director.sign(name, "then waits 2 days", button="Send to the board")
    people.approve("director2", "Board resolution", name)


def wipe(people, *nodes):
    """Stop some nodes, delete their directories, and start them."""
    people.put_away()
    people.stage.stop(*nodes)
    for node in nodes:
        shutil.rmtree(people.stage.get_home(node) / DATA / "directory")
    people.stage.start_all(list(nodes))


def restore(people):
    code, said = people.stage.type("north", "coopd backup unseal backup", people.recovery_key + "\n")
    assert code == 0 and re.search(r"directory restored: [1-9]", said), said


def check_both_copies(people):
    """See System count two complete copies, and find the oldest and the newest record at each node."""
    people.laptop("director", "system").see("Member directory 2 copies, complete")
    for who in ("teller", "manager"):
        device = people.laptop(who, "members")
        for text, number in (("wambiro tum", TUMAINI), ("0722000111", newcomer(people))):
            wait_until(lambda: ask(device, "directory_search", text=text)["items"], text, 0.5)  # noqa: B023
            device.find_member(text, number)
        device.see(NAME)


def step_08_the_directory_recovers_from_the_other_node_and_from_the_backup(people):
    wipe(people, "south")
    check_both_copies(people)
    type_coopd(people.stage, "north", "backup run backup")
    wipe(people, *DIRECTORY_NODES)
    people.laptop("director", "system").see("No complete copy of the member directory can be reached.")
    restore(people)
    check_both_copies(people)


def check_erased(people, number, address):
    check_both_copies(people)
    for who in ("teller", "manager"):
        device = people.laptop(who, f"members/{number}/details")
        device.see("The details have been erased.", f"Member {number}")
        assert LEAVER not in device.text()
        for text in (LEAVER, make_phone(number)):
            assert ask(device, "directory_search", text=text)["items"] == []
    assert not any(path.exists() for path in list_folders(people, address))


def list_folders(people, address):
    return [people.stage.get_home(node) / DATA / "directory/files" / address for node in DIRECTORY_NODES]


def step_09_a_departed_member_is_erased_while_one_node_is_down(people):
    number = people.names.index(LEAVER) + 1
    registrar = people.laptop("registrar", f"members/{number}/details")
    registrar.click("End membership")
    registrar.sign(f"End the membership of {LEAVER}")
    registrar.see("This member has left the co-op.", "The details must be kept until")
    address = people.find_address(number).hex()
    people.pass_days(2.01)
    people.stage.stop("south")
    registrar = people.laptop("registrar", f"members/{number}/details")
    registrar.click("Erase personal data")
    registrar.sign("This cannot be undone.")
    registrar.see("The details have been erased.")
    north, south = list_folders(people, address)
    wait_until(lambda: not north.exists(), "the running node has wiped the file")
    assert south.exists()

    people.stage.start_all(["south"])
    check_erased(people, number, address)
    wipe(people, *DIRECTORY_NODES)
    restore(people)  # The backup of step 8 still has her file.
    check_erased(people, number, address)
    assert find_in_files(people, LEAVER.split()) == set()
