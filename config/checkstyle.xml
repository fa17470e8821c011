<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- What the formatter does not check: the width of comments, and a description for each type. -->
<module name="Checker">
  <property name="severity" value="error"/>
  <module name="LineLength">
    <property name="fileExtensions" value="java"/>
    <property name="max" value="120"/>
    <!-- a text in quotes is not broken -->
    <property name="ignorePattern" value="^import |^ +\| |&quot;.{20,}&quot;|https?://"/>
  </module>
  <module name="TreeWalker">
    <module name="MissingJavadocType">
      <property name="scope" value="package"/>
    </module>
  </module>
</module>
