// Send a signed payment with the generated client, and say what the payee has gained.
import { Coopd } from './index.js';

export async function pay(port: number, tx: string, payee: string): Promise<string> {
  const client = new Coopd({ transport: { type: 'http', host: '127.0.0.1', port, path: '/rpc' } });
  const before: string = (await client.assets_balance(payee, 1)).value.posted;
  const receipt = await client.tx_submitAndWait(tx, 30_000);
  const { value } = await client.assets_balance(payee, 1, receipt.height);
  // @ts-expect-error An amount is a string. This line would compile if the result had no type.
  const _: number = value.posted;
  return `${receipt.ok} ${BigInt(value.posted) - BigInt(before)}`;
}
