<?xml version="1.0" encoding="UTF-8"?>
<assembly>
  <id>chart</id>
  <formats>
    <format>tgz</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <fileSets>
    <fileSet>
      <directory>${project.basedir}/helm</directory>
      <outputDirectory/>
    </fileSet>
  </fileSets>
</assembly>
