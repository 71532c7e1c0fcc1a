// The words of a secret ballot. Lines of a refusal say what happened, why, and what to do.
import { speak } from '../modules/texts.js';

export const word = speak({
  again: ['Hand it in again; it counts once', '重新提交（只计一票）'],
  badKey: [
    'Nothing was signed.\nThe key of a clerk is not sound.\nTell the supervisors.',
    '没有签名。\n有一位监票人的密钥不可靠。\n请告诉监事会。',
  ],
  counted: ['Your ballot is counted, as you marked it.', '您的票已按您的选择计入。'],
  effect: ['Ask for a secret ballot on “{title}”.', '将领取“{title}”的无记名票。'],
  elsewhere: [
    'Your ballot is not on this device.\nYou asked for it on another one.\nHand it in there.',
    '这台设备上没有您的票。\n票是在别的设备上领的。\n请在那台设备上投出。',
  ],
  final: [
    'Your choice stays on this device and cannot be changed. That you take part is public.',
    '您的选择只留在本机，领票后不能更改。您参加了投票是公开的。',
  ],
  find: ['Look for my ballot', '查找我的票'],
  handedIn: ['Your ballot is handed in.', '您的票已经投出。'],
  handIn: ['Hand in my ballot', '投出我的票'],
  later: [
    'It is counted together with others, so the count may not show it yet. Who has this device can learn your vote.',
    '票会凑齐一批再计入，票数可能暂时不变。拿到这台设备的人能查出您投了什么。',
  ],
  noClerks: ['This vote is secret, and has no clerk yet.', '这是无记名投票，还没有监票人。'],
  notCounted: [
    'Your ballot is not among the counted ones. Ballots are cast together, at the latest in the last hour.',
    '已计入的票里没有您的票。票会凑齐一批再计入，最迟在最后一小时。',
  ],
  seen: [
    'It goes without your name. Who runs this page could still note from where it came.',
    '票上没有您的名字。但本页的运营方可能记下它从哪里发来。',
  ],
  signed: [
    'You have not voted yet. Your ballot is signed: hand it in before {until}.',
    '票已签好，但还没有投出。请在 {until} 前投出。',
  ],
  tooLate: ['Ballots are not given in the last 24 hours.', '最后 24 小时不能再领票。'],
  tooMany: [
    'Nothing was signed.\nA secret ballot has room for {n} names.\nChoose fewer.',
    '没有签名。\n无记名票最多选 {n} 位。\n请少选几位。',
  ],
  twoSteps: [
    'This vote is secret. Choose before {until}; once the clerks have signed, hand your ballot in on this device.',
    '这是无记名投票。请在 {until} 前选好并领票；监票人签名后，再用本机投出。',
  ],
  waits: [
    'You have not voted yet. Clerks who have signed: {n} of {all}. Come back on this device before {until}.',
    '票还没有投出。{all} 位监票人中已有 {n} 位签名。请在 {until} 前用本机再来。',
  ],
});
