// The Chinese texts of internal control.
export const TEXTS = {
  'oversight.reject': '否决 {request} 号审批事项，它将不再办理。',
  'filing.comma': '、',
  'filing.done': '已提交审批，尚未付款或作任何更改。{what}',
  'filing.effect': '此事不能由您独自办理，将提交审批。{what}',
  'filing.file': '提交审批',
  'filing.needs': '还需要以下人员中 {n} 位批准：{who}。',
  'filing.waits': '批准后须公示 {n} 天。',
  'oversight.alive': '本人健在',
  'oversight.forMembers': '社员可以在这里查看每位任职人员能独自做什么。',
  'oversight.holders': '职务后面的数字是任职人数。',
  'oversight.notices': '请您留意',
  'oversight.remedy': '补救：{remedy}',
  'oversight.waived': '已豁免的控制',
};
