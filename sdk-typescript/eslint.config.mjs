import typescript from 'typescript-eslint';

export default [
  { ignores: ['src/generated'] },
  ...typescript.configs.recommendedTypeChecked,
  { languageOptions: { parserOptions: { projectService: true } } },
  { rules: { 'one-var': ['error', 'never'] } },
  // This project has types only once a test has installed the package in it.
  { files: ['test/consumer/**'], ...typescript.configs.disableTypeChecked },
  { files: ['**/*.cjs'], rules: { '@typescript-eslint/no-require-imports': 'off' } },
];
