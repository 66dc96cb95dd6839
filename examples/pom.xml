<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <!-- Lets bin/example build an example together with Dispatch, so that it installs nothing in the local Maven repository.
         The examples do not inherit from this file, and a copy of an example does not need it -->
    <groupId>com.example</groupId>
    <artifactId>examples</artifactId>
    <version>1</version>
    <packaging>pom</packaging>

    <modules>
        <module>../src/library</module>
        <module>../src/starter</module>
        <module>billing</module>
        <module>patterns</module>
        <module>site-watch</module>
    </modules>
</project>
