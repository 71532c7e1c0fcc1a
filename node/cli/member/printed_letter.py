"""The letter that a member takes home: one sheet of HTML, with nothing to load."""

from html import escape
from typing import Final, NamedTuple

_WORDS: Final = {
    "en": (
        "Your account",
        "Member number",
        "Scan this with your phone, or open {page} and type the code.",
        "The page must show the same band of cloth as this letter.",
        "Show your phone and your papers at the desk.",
        "Keep this letter at home: it is your way back if the phone is lost. Without a phone, it is your "
        "card at the counter. A counter that has seen the code could use it again: ask for a slip each time, "
        "and compare your statement.",
    ),
    "zh": (
        "开户信",
        "社员号",
        "请用手机扫码，或打开 {page} 输入开户码。",
        "页面上的花纹应当和这封信的一样。",
        "请到柜台出示手机和证件。",
        "请把这封信放在家里。手机丢了，可以凭它找回账户。没有手机，可以凭它在柜台办理。"
        "见过开户码的柜台有可能再次使用它。请每次索取单据，并核对对账单。",
    ),
}
_SHEET: Final = """\
<!doctype html>
<html lang="{language}"><meta charset="utf-8"><title>{title}</title>
<style>
body {{ max-width: 17cm; margin: 1cm auto; font: 13pt/1.5 system-ui, sans-serif; color: #20302a }}
figure {{ margin: 1cm 0; padding: 5mm; border: 1px dashed; border-radius: 4mm; text-align: center }}
figcaption {{ font: bold 19pt monospace }}
</style>
{weave}
<p>{coop}</p><h1>{title}</h1><p><b>{name}</b><br>{member}</p>
<figure>{qr}<figcaption>{code}</figcaption></figure>
<ol>{steps}</ol><p>{note}</p>
</html>
"""
_COLOURS: Final = ("#1d5743", "#f3c969", "#b5512b", "#fbf1dc")
_SHAPES: Final = (
    *("M0 0h8L0 8z", "M8 0v8H0z", "M0 0h8L4 4z", "M0 8h8L4 4z"),
    *("M4 0l4 4-4 4-4-4z", "M0 0h8v8H0z", "M0 0l4 4-4 4zM8 0l-4 4 4 4z", "M2 2h4v4H2z"),
)


class PrintedLetter(NamedTuple):
    """What stands on a letter; `member` is 0 until the application has run."""

    coop: str
    genesis_hash: bytes
    page: str
    name: str
    code: str
    member: int = 0

    @property
    def link(self) -> str:
        """Return what its QR code opens; what stands behind # reaches no server."""
        return f"{self.page}#claim/{self.code}/0x{self.genesis_hash.hex()}/{self.member}"

    def render(self, language: str) -> str:
        """Write the sheet."""
        import segno

        title, member, *steps, note = _WORDS[language]
        return _SHEET.format(
            language=language,
            title=title,
            weave=draw_weave(self.genesis_hash),
            coop=escape(self.coop),
            name=escape(self.name),
            member=f"{member} {self.member or '…'}",
            qr=segno.make_qr(self.link, error="m").svg_inline(scale=4),
            code=self.code,
            steps="".join([f"<li>{step.format(page=escape(self.page))}</li>" for step in steps]),
            note=note,
        )


def draw_weave(genesis_hash: bytes) -> str:
    """Draw the band of cloth of a co-op: the twin of `node/web/weave.js`."""
    shapes, half = [], genesis_hash[:12]
    for at, byte in enumerate(half + half[::-1]):
        ground, ink = _COLOURS[(byte >> 3) % 4], _COLOURS[((byte >> 3) + 1 + (byte >> 5) % 3) % 4]
        place = f"translate({at * 8} 0)" if at < len(half) else f"translate({at * 8 + 8} 0) scale(-1 1)"
        shapes.append(f'<rect x="{at * 8}" width="8.2" height="16" fill="{ground}"/>')
        for transform in (place, f"{place} translate(0 16) scale(1 -1)"):
            shapes.append(f'<path d="{_SHAPES[byte % 8]}" transform="{transform}" fill="{ink}"/>')
    return f'<svg viewBox="0 0 192 16">{"".join(shapes)}</svg>'
