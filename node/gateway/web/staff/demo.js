// Signing in by a link of `coopd localnet staff`: #demo/ADDRESS/KEY/SECRET. Only a chain of development takes one.
import { unhex } from '../codec.js';
import { vault } from '../keys.js';
import { keep, me, visit } from '../me.js';
import { meet, signIn } from '../session.js';
import { user } from './user.js';

/** Make the link's key that of this browser, in the place of whoever was signed in. */
export async function takeDemoKey() {
  const [, address, key, secret] = location.hash.split('/');
  location.replace('#');
  await meet();
  if (!me.coop.isDev) return;
  const algorithm = { name: 'ECDSA', namedCurve: 'P-256' };
  await vault('put', await crypto.subtle.importKey('pkcs8', unhex(secret), algorithm, false, ['sign']), key);
  keep({ address, key, passkey: null, unsettled: null });
  visit.proof = user.address = null;
  await signIn();
}
