<!-- The jars of a ZooKeeper server and its shell, for `mvn dependency:copy-dependencies`. -->
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>ponos</groupId>
  <artifactId>test-zookeeper</artifactId>
  <version>0</version>
  <dependencies>
    <dependency><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><version>3.10.0</version></dependency>
    <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId><version>4.2.40</version></dependency>
    <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>1.1.10.13</version></dependency>
    <dependency><groupId>commons-cli</groupId><artifactId>commons-cli</artifactId><version>1.11.0</version></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId><version>4.1.138.Final</version></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><version>4.1.138.Final</version></dependency>
    <dependency><groupId>org.jline</groupId><artifactId>jline</artifactId><version>3.30.14</version></dependency>
  </dependencies>
</project>
