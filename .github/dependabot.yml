version: 2
updates:
  # flatten 1.8 asks for Maven 3.9.
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    ignore:
      - dependency-name: org.codehaus.mojo:flatten-maven-plugin
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
