// The Chinese texts that the screens of modules share. Those of each module come with its description.
export const TEXTS = {
  'module.canDo': '您现在可以办理',
  'module.follows': '签名后：',
  'module.hasMoved': '这项服务只能通过提供本页面的网关办理。请稍后刷新页面。',
  'module.isOff': '本社没有启用这项服务。',
  'module.mandate': '您的 {n} 号扣款授权：每次最多 {each}，还可以扣 {left}。',
  'module.more': '显示更早的',
  'module.next': '下一步',
  'module.nothing': '还没有记录。',
  'module.nothingToDo': '暂时没有要办的事。',
  'module.revoke': '撤销 {n} 号扣款授权',
  'module.revoked': '已撤销 {n} 号扣款授权。',
  'module.yours': '您的部分',
  // The marks that end a clause without a space after them.
  'module.clauseEnds': '：；，。',
};
