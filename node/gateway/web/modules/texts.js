// The words that the screens of modules share; those of each module come with its description.
import { me } from '../me.js';

const WORDS = {
  add: ['Add one', '再加一项'],
  badBytes: ['Write it as 0x and hex digits, or choose the file.', '请填写 0x 开头的校验码，或选择文件。'],
  badPercent: ['Write per cent, such as 2.5.', '请填写百分比，例如 2.5。'],
  badPerson: ['Write the name of one of your contacts, or an address.', '请填写联系人的称呼或账号。'],
  between: ['Write a whole number from {low} to {high}.', '请填写 {low} 到 {high} 的整数。'],
  canDo: ['What you can do now', '您现在可以办理'],
  file: ['Or choose the file; it stays on this device', '或选择文件（文件不会离开本机）'],
  follows: ['If you sign:', '签名后：'],
  isOff: ['This is not switched on in your co-op.', '本社没有启用这项服务。'],
  mandate: [
    'Your mandate {n}: up to {each} each time; {left} may still be collected.',
    '您的 {n} 号扣款授权：每次最多 {each}，还可以扣 {left}。',
  ],
  minorUnits: ['{n} minor units', '{n} 个最小单位'],
  more: ['Show older ones', '显示更早的'],
  next: ['What happens next', '下一步'],
  no: ['no', '否'],
  none: ['none', '无'],
  nothing: ['Nothing yet.', '还没有记录。'],
  nothingToDo: ['Nothing at the moment.', '暂时没有要办的事。'],
  numbered: ['{label} {n}', '{n} 号{label}'],
  optional: ['{label} (may stay empty)', '{label}（可不填）'],
  quoted: ['“{text}”', '“{text}”'],
  remove: ['Remove the last one', '去掉最后一项'],
  revoke: ['Take mandate {n} back', '撤销 {n} 号扣款授权'],
  seconds: ['{n} seconds', '{n} 秒'],
  yes: ['yes', '是'],
  yours: ['Your part', '您的部分'],
};

export const pick = (english, chinese) => (me.lang === 'zh' ? chinese : english);

/** Make the function that says a word of a table, with its gaps filled. */
export const speak =
  (words) =>
  (key, gaps = {}) =>
    pick(...words[key]).replace(/\{(\w+)\}/g, (_, name) => gaps[name]);

export const word = speak(WORDS);

export const capital = (text) => text.slice(0, 1).toUpperCase() + text.slice(1);
