// All built-in methods with their labels and sentences. node/gateway/page_methods.py fills them in.
import { learn } from '../calls.js';

// prettier-ignore
learn({/* description */});
