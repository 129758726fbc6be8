<!-- What WordCount.java needs. `mvn dependency:copy-dependencies` puts the jars into build/word-count/dependency. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>faultline</groupId>
  <artifactId>word-count</artifactId>
  <version>1</version>
  <build>
    <directory>../../build/word-count</directory>
  </build>
  <dependencies>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-streams</artifactId>
      <version>4.4.0</version>
    </dependency>
  </dependencies>
</project>
