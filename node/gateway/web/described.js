// The methods that the first download names, with their sentences. node/gateway/page_methods.py fills them in.
// prettier-ignore
export const DESCRIBED = {/* description */};
