"""An HTML file that holds another one sealed. A browser asks for the key and opens it in memory, to print."""

import base64
import gzip
from html import escape
from typing import Final

from node.common.i18n.message import Message, _
from node.common.i18n.translation import translate
from node.wallet.paper_key import NONCE_BYTES, seal

_PAGE: Final = """\
<!doctype html>
<html lang="{language}"><meta charset="utf-8"><title>{title}</title>
<form style="max-width: 30em; margin: 4em auto; font: 13pt/2 system-ui, sans-serif">
<h1>{title}</h1>
<label>{question}<br><input type="password" size="32" autocomplete="off" autofocus></label>
<button>{button}</button><p hidden role="alert">{wrong}</p>
</form>
<script type="text/plain" id="sealed">{sealed}</script>
<script>
document.forms[0].onsubmit = async (event) => {{
  event.preventDefault();
  const signs = event.target[0].value.normalize('NFKC').toUpperCase().replace(/[^0-9A-Z]/g, '');
  const sealed = Uint8Array.from(atob(document.getElementById('sealed').text), (sign) => sign.charCodeAt(0));
  const secret = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(signs));
  const key = await crypto.subtle.importKey('raw', secret, 'AES-GCM', false, ['decrypt']);
  const packed = await crypto.subtle
    .decrypt({{ name: 'AES-GCM', iv: sealed.subarray(0, {nonce}) }}, key, sealed.subarray({nonce}))
    .catch(() => null);
  document.querySelector('[role=alert]').hidden = packed !== null;
  if (packed === null) return;
  const unpacked = new Blob([packed]).stream().pipeThrough(new DecompressionStream('gzip'));
  document.documentElement.innerHTML = await new Response(unpacked).text();
}};
</script>
</html>
"""


def seal_page(document: str, title: Message, key: str, language: str) -> str:
    """Return the page that opens a document for whoever types the key."""
    texts = {
        "title": title,
        "question": _("Print key:"),
        "button": _("Open"),
        "wrong": _("This key does not open the file."),
    }
    return _PAGE.format(
        language=language,
        nonce=NONCE_BYTES,
        sealed=base64.b64encode(seal(key, gzip.compress(document.encode(), 6))).decode(),
        **{name: escape(translate(text, language)) for name, text in texts.items()},
    )
