<?xml version="1.0" encoding="UTF-8"?>
<extensions>
  <!-- Records how long each goal takes, for the table that .ci/run prints. -->
  <extension><groupId>co.leantechniques</groupId><artifactId>maven-buildtime-extension</artifactId><version>3.0.5</version></extension>
</extensions>
