// What the type check of the web pages cannot find by itself.

// An import by a pattern, such as './locales/*.js', which page_script.py resolves.
declare module '*.js';

declare const BarcodeDetector: any;

// The pages look for their own elements, which are all HTML.
interface ParentNode {
  querySelector<K extends keyof HTMLElementTagNameMap>(selectors: K): HTMLElementTagNameMap[K] | null;
  querySelector<E extends Element = HTMLElement>(selectors: string): E | null;
}
