<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.pharos</groupId>
    <artifactId>pharos</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>pharos-spring-boot-test</artifactId>
  <name>Pharos Spring Boot test support</name>

  <properties>
    <test.jvm.verifier>-Xverify:remote</test.jvm.verifier>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.pharos</groupId>
      <artifactId>pharos-junit</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-context</artifactId>
      <version>${spring.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-test</artifactId>
      <version>${spring.version}</version>
      <scope>provided</scope>
    </dependency>
    <!-- Spring's annotations refer to it; without it the compiler warns. -->
    <dependency>
      <groupId>com.google.code.findbugs</groupId>
      <artifactId>jsr305</artifactId>
      <version>3.0.2</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.pharos</groupId>
      <artifactId>pharos-testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
