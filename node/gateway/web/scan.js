// Reading a QR code with the camera, where the browser can. Elsewhere the phone's own camera opens our links.
import { button, closeSheet, openSheet } from './controls.js';
import { h } from './dom.js';
import { t } from './i18n.js';
import { Refused } from './rpc.js';

async function scan() {
  const reader = new BarcodeDetector({ formats: ['qr_code'] });
  const stream = await navigator.mediaDevices
    .getUserMedia({ video: { facingMode: 'environment' } })
    .catch(() => Promise.reject(new Refused('camera')));
  openSheet(t('scan'), () => h('video', { autoplay: true, playsinline: true }));
  const video = Object.assign(document.querySelector('video'), { srcObject: stream });
  let found;
  while (video.isConnected && !found) {
    await new Promise((resolve) => setTimeout(resolve, 150));
    [found] = await reader.detect(video).catch(() => []); // it fails until the first picture is there
  }
  for (const track of stream.getTracks()) track.stop();
  closeSheet();
  return found?.rawValue;
}

export const scanButton = (use) =>
  'BarcodeDetector' in globalThis && button(t('scan'), () => scan().then((text) => text && use(text)), 'quiet');
