// ESLint's recommended rules, for new files.
import js from "@eslint/js";
import { defineConfig } from "eslint/config";
import globals from "globals";

export default defineConfig([
  js.configs.recommended,
  { languageOptions: { globals: globals.node } },
  {
    // These files become one script and share their global names, which tsc checks.
    files: ["reports/html/web/*.js"],
    languageOptions: { sourceType: "script" },
    rules: { "no-undef": "off", "no-unused-vars": ["error", { vars: "local" }] },
  },
]);
