<!-- What App.java needs. `mvn dependency:copy-dependencies` puts the jars into build/java-app/dependency. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>faultline</groupId>
  <artifactId>java-app</artifactId>
  <version>1</version>
  <build>
    <directory>../../../build/java-app</directory>
  </build>
  <dependencies>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
      <version>4.4.0</version>
    </dependency>
  </dependencies>
</project>
