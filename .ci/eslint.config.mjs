// ESLint's recommended rules. Undefined names are left to the browser tests, which know the browser's globals.
import { createRequire } from "node:module";

const { builtinRules } = createRequire(process.argv[1])("eslint/use-at-your-own-risk");
const recommended = [...builtinRules].filter(([, rule]) => rule.meta.docs.recommended).map(([name]) => [name, "error"]);

export default [{ rules: { ...Object.fromEntries(recommended), "no-undef": "off" } }];
