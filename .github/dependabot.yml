# Actions are pinned by commit and packages by version, so somebody has to propose newer ones.
version: 2
updates:
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/as-root]
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
  - package-ecosystem: nuget
    directory: /
    schedule:
      interval: monthly
    groups:
      akka:
        patterns: ["Akka*"]
      packages:
        patterns: ["*"]
