<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-starter-parent</artifactId>
        <version>4.2.0</version>
        <relativePath/>
    </parent>

    <groupId>dev.dispatch</groupId>
    <artifactId>dispatch</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <name>Dispatch</name>
    <description>A leaderless cluster of dispatch centers whose superheroes keep patrolling while centers come and go</description>
    <url>https://github.com/dispatch-cluster/dispatch</url>
    <licenses>
        <license>
            <name>Apache-2.0</name>
            <url>https://www.apache.org/licenses/LICENSE-2.0</url>
        </license>
    </licenses>
    <scm>
        <connection>scm:git:https://github.com/dispatch-cluster/dispatch.git</connection>
        <url>https://github.com/dispatch-cluster/dispatch</url>
    </scm>

    <properties>
        <java.version>17</java.version>
        <!-- The time of every file in the jar: two builds of one commit are identical. Change it with the version. -->
        <project.build.outputTimestamp>2026-11-27T00:00:00Z</project.build.outputTimestamp>

        <!-- Spring Boot manages none of these -->
        <archunit.version>1.5.1</archunit.version>
        <axe.version>4.10.2</axe.version>
        <bucket4j.version>8.21.0</bucket4j.version>
        <checker-qual.version>4.4.0</checker-qual.version>
        <client-java-api.version>24.0.0</client-java-api.version>
        <lincheck.version>3.7</lincheck.version>
        <springdoc.version>3.2.0</springdoc.version>
        <stompjs.version>7.2.1</stompjs.version>
        <turbo.version>8.0.21</turbo.version>

        <!-- The last release of Error Prone that runs on JDK 17 -->
        <error-prone.version>2.42.0</error-prone.version>
        <nullaway.version>0.14.4</nullaway.version>
        <palantir-java-format.version>2.103.0</palantir-java-format.version>
        <spotless-maven-plugin.version>3.11.0</spotless-maven-plugin.version>

        <!-- Hazelcast needs these. The jar's manifest repeats them as Add-Exports and Add-Opens, and so does .vscode/launch.json. -->
        <hazelcast.jvm-flags>--add-exports java.base/jdk.internal.ref=ALL-UNNAMED --add-opens java.base/java.lang=ALL-UNNAMED --add-opens java.base/sun.nio.ch=ALL-UNNAMED --add-opens java.management/sun.management=ALL-UNNAMED --add-opens jdk.management/com.sun.management.internal=ALL-UNNAMED</hazelcast.jvm-flags>
        <!-- Set by the profile jdk-24 -->
        <unsafe.jvm-flags/>
        <!-- Failsafe ignores -DskipTests -->
        <maven.test.skip>false</maven.test.skip>
        <skipTests>${maven.test.skip}</skipTests>
        <skipITs>${skipTests}</skipITs>
        <!-- JVMs that run tests at the same time, because most tests wait for something -->
        <forkCount>2</forkCount>
        <!-- For JVMs that end before the optimizing compiler pays: without it, a build and its tests need half of the processor time.
             .mvn/jvm.config has them, too -->
        <short.jvm-flags>-XX:TieredStopAtLevel=1</short.jvm-flags>
        <!-- Surefire and Failsafe use these; EnableDynamicAgentLoading is for Mockito, which Spring's tests load as an agent -->
        <argLine>${hazelcast.jvm-flags} ${unsafe.jvm-flags} ${short.jvm-flags} -XX:+EnableDynamicAgentLoading</argLine>
    </properties>

    <dependencyManagement>
        <dependencies>
            <!-- Nothing logs through Log4j, but each start would initialize it for the loggers of Spring -->
            <dependency>
                <groupId>org.springframework.boot</groupId>
                <artifactId>spring-boot-starter-logging</artifactId>
                <version>${project.parent.version}</version>
                <exclusions>
                    <exclusion>
                        <groupId>org.apache.logging.log4j</groupId>
                        <artifactId>log4j-to-slf4j</artifactId>
                    </exclusion>
                </exclusions>
            </dependency>
        </dependencies>
    </dependencyManagement>

    <dependencies>
        <!-- What the engine needs, and applications get with it. No starters and no modules of Spring Boot, which would configure
             something in each application. ArchitectureTest lists the packages -->
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-autoconfigure</artifactId>
        </dependency>
        <dependency>
            <groupId>com.hazelcast</groupId>
            <artifactId>hazelcast</artifactId>
        </dependency>
        <dependency>
            <groupId>io.micrometer</groupId>
            <artifactId>micrometer-core</artifactId>
        </dependency>
        <dependency>
            <groupId>tools.jackson.core</groupId>
            <artifactId>jackson-databind</artifactId>
        </dependency>
        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-api</artifactId>
        </dependency>
        <dependency>
            <groupId>org.jspecify</groupId>
            <artifactId>jspecify</artifactId>
        </dependency>
        <!-- Their starters would also connect before the settings have decided whether there is a store -->
        <dependency>
            <groupId>org.springframework</groupId>
            <artifactId>spring-jdbc</artifactId>
        </dependency>
        <dependency>
            <groupId>com.zaxxer</groupId>
            <artifactId>HikariCP</artifactId>
        </dependency>
        <dependency>
            <groupId>org.flywaydb</groupId>
            <artifactId>flyway-core</artifactId>
        </dependency>
        <dependency>
            <groupId>org.flywaydb</groupId>
            <artifactId>flyway-database-postgresql</artifactId>
            <scope>runtime</scope>
        </dependency>
        <dependency>
            <groupId>org.postgresql</groupId>
            <artifactId>postgresql</artifactId>
        </dependency>
        <dependency>
            <groupId>org.xerial</groupId>
            <artifactId>sqlite-jdbc</artifactId>
        </dependency>
        <!-- The compiler warns if the annotations of PostgreSQL's driver are missing -->
        <dependency>
            <groupId>org.checkerframework</groupId>
            <artifactId>checker-qual</artifactId>
            <version>${checker-qual.version}</version>
            <scope>provided</scope>
            <optional>true</optional>
        </dependency>

        <!-- What only centers need. With Spring Security on the class path, all routes of an application would be locked -->
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-starter-webmvc</artifactId>
            <optional>true</optional>
        </dependency>
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-starter-websocket</artifactId>
            <optional>true</optional>
        </dependency>
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-starter-thymeleaf</artifactId>
            <optional>true</optional>
        </dependency>
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-starter-actuator</artifactId>
            <optional>true</optional>
        </dependency>
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-starter-validation</artifactId>
            <optional>true</optional>
        </dependency>
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-starter-security</artifactId>
            <optional>true</optional>
        </dependency>
        <!-- Logins by an identity provider, if one is configured -->
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-starter-security-oauth2-client</artifactId>
            <optional>true</optional>
        </dependency>
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-starter-security-oauth2-resource-server</artifactId>
            <optional>true</optional>
        </dependency>
        <dependency>
            <groupId>com.bucket4j</groupId>
            <artifactId>bucket4j_jdk17-core</artifactId>
            <version>${bucket4j.version}</version>
            <optional>true</optional>
        </dependency>
        <dependency>
            <groupId>io.micrometer</groupId>
            <artifactId>micrometer-registry-prometheus</artifactId>
            <optional>true</optional>
        </dependency>
        <dependency>
            <groupId>org.springdoc</groupId>
            <artifactId>springdoc-openapi-starter-webmvc-ui</artifactId>
            <version>${springdoc.version}</version>
            <optional>true</optional>
        </dependency>
        <dependency>
            <groupId>org.webjars</groupId>
            <artifactId>webjars-locator-lite</artifactId>
            <optional>true</optional>
        </dependency>
        <dependency>
            <groupId>org.webjars.npm</groupId>
            <artifactId>hotwired__turbo</artifactId>
            <version>${turbo.version}</version>
            <optional>true</optional>
        </dependency>
        <dependency>
            <groupId>org.webjars.npm</groupId>
            <artifactId>stomp__stompjs</artifactId>
            <version>${stompjs.version}</version>
            <optional>true</optional>
        </dependency>

        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-starter-webmvc-test</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-starter-security-test</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.junit.platform</groupId>
            <artifactId>junit-platform-launcher</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>com.hazelcast</groupId>
            <artifactId>hazelcast</artifactId>
            <version>${hazelcast.version}</version>
            <classifier>tests</classifier>
            <scope>test</scope>
        </dependency>
        <!-- Hazelcast's test classes call it; our tests do not -->
        <dependency>
            <groupId>junit</groupId>
            <artifactId>junit</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>com.tngtech.archunit</groupId>
            <artifactId>archunit-junit6</artifactId>
            <version>${archunit.version}</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.jetbrains.lincheck</groupId>
            <artifactId>lincheck</artifactId>
            <version>${lincheck.version}</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.seleniumhq.selenium</groupId>
            <artifactId>selenium-chrome-driver</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.seleniumhq.selenium</groupId>
            <artifactId>selenium-firefox-driver</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.seleniumhq.selenium</groupId>
            <artifactId>selenium-support</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- Only for its model classes, which know the fields of Kubernetes objects -->
        <dependency>
            <groupId>io.kubernetes</groupId>
            <artifactId>client-java-api</artifactId>
            <version>${client-java-api.version}</version>
            <scope>test</scope>
            <exclusions>
                <exclusion>
                    <groupId>*</groupId>
                    <artifactId>*</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <dependency>
            <groupId>com.google.code.gson</groupId>
            <artifactId>gson</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- Only for axe.min.js -->
        <dependency>
            <groupId>com.deque.html.axe-core</groupId>
            <artifactId>selenium</artifactId>
            <version>${axe.version}</version>
            <scope>test</scope>
            <exclusions>
                <exclusion>
                    <groupId>*</groupId>
                    <artifactId>*</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
    </dependencies>

    <build>
        <finalName>dispatch</finalName>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-compiler-plugin</artifactId>
                <configuration>
                    <compilerArgs>
                        <arg>-Xlint:all,-processing,-serial</arg>
                        <arg>-Werror</arg>
                        <arg>-XDcompilePolicy=simple</arg>
                        <arg>--should-stop=ifError=FLOW</arg>
                        <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                        <arg>-Xplugin:ErrorProne -Xep:EnumOrdinal:OFF -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true</arg>
                    </compilerArgs>
                    <annotationProcessorPaths>
                        <path>
                            <groupId>com.google.errorprone</groupId>
                            <artifactId>error_prone_core</artifactId>
                            <version>${error-prone.version}</version>
                        </path>
                        <path>
                            <groupId>com.uber.nullaway</groupId>
                            <artifactId>nullaway</artifactId>
                            <version>${nullaway.version}</version>
                        </path>
                        <path>
                            <groupId>org.springframework.boot</groupId>
                            <artifactId>spring-boot-configuration-processor</artifactId>
                        </path>
                    </annotationProcessorPaths>
                </configuration>
            </plugin>
            <plugin>
                <groupId>com.diffplug.spotless</groupId>
                <artifactId>spotless-maven-plugin</artifactId>
                <version>${spotless-maven-plugin.version}</version>
                <configuration>
                    <java>
                        <palantirJavaFormat>
                            <version>${palantir-java-format.version}</version>
                        </palantirJavaFormat>
                    </java>
                    <formats>
                        <format>
                            <includes>
                                <include>*.md</include>
                                <include>*.xml</include>
                                <include>*.yml</include>
                                <include>mvnw</include>
                                <include>Dockerfile</include>
                                <include>bin/*</include>
                                <include>.ci/*</include>
                                <include>.devcontainer/*</include>
                                <include>.github/**</include>
                                <include>.mvn/**</include>
                                <include>.vscode/*</include>
                                <include>deploy/**</include>
                                <include>src/main/resources/**/*.css</include>
                                <include>src/main/resources/**/*.html</include>
                                <include>src/main/resources/**/*.js</include>
                                <include>src/main/resources/**/*.properties</include>
                                <include>src/*/resources/**/*.yaml</include>
                            </includes>
                            <trimTrailingWhitespace/>
                            <endWithNewline/>
                        </format>
                    </formats>
                </configuration>
                <executions>
                    <execution>
                        <!-- After the unit tests and before the slow ones -->
                        <phase>pre-integration-test</phase>
                        <goals>
                            <goal>check</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-dependency-plugin</artifactId>
                <executions>
                    <execution>
                        <!-- For KotlinStatesIT. As dependencies, each build would download the compiler, and each mapper of the tests
                             would find the module. Lincheck brings Kotlin's libraries -->
                        <id>kotlin</id>
                        <phase>pre-integration-test</phase>
                        <goals>
                            <goal>copy</goal>
                        </goals>
                        <configuration>
                            <skip>${skipITs}</skip>
                            <outputDirectory>${project.build.directory}/kotlin</outputDirectory>
                            <stripVersion>true</stripVersion>
                            <overWriteReleases>true</overWriteReleases>
                            <artifactItems>
                                <artifactItem>
                                    <groupId>org.jetbrains.kotlin</groupId>
                                    <artifactId>kotlin-compiler-embeddable</artifactId>
                                    <version>${kotlin.version}</version>
                                </artifactItem>
                                <artifactItem>
                                    <groupId>org.jetbrains.kotlin</groupId>
                                    <artifactId>kotlin-build-tools-api</artifactId>
                                    <version>${kotlin.version}</version>
                                </artifactItem>
                                <artifactItem>
                                    <groupId>org.jetbrains.kotlin</groupId>
                                    <artifactId>kotlin-script-runtime</artifactId>
                                    <version>${kotlin.version}</version>
                                </artifactItem>
                                <artifactItem>
                                    <groupId>tools.jackson.module</groupId>
                                    <artifactId>jackson-module-kotlin</artifactId>
                                    <version>${jackson-bom.version}</version>
                                </artifactItem>
                            </artifactItems>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-failsafe-plugin</artifactId>
                <configuration>
                    <!-- ClusterLifecycleIT and ContainerIT take longest and come first, else one JVM would wait for them at the end -->
                    <runOrder>alphabetical</runOrder>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <configuration>
                    <!-- The executable jar is another file, which Spring Boot deletes first: a running center keeps a deleted jar
                         open, but breaks when its jar is overwritten -->
                    <outputDirectory>${project.build.directory}/library</outputDirectory>
                    <forceCreation>true</forceCreation>
                    <archive>
                        <manifestEntries>
                            <Add-Exports>java.base/jdk.internal.ref</Add-Exports>
                            <Add-Opens>java.base/java.lang java.base/sun.nio.ch java.management/sun.management jdk.management/com.sun.management.internal</Add-Opens>
                            <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                        </manifestEntries>
                    </archive>
                </configuration>
                <executions>
                    <execution>
                        <!-- The executable jar is made, so the plain one becomes the library for applications, without what
                             plugins have generated for centers -->
                        <id>library</id>
                        <phase>pre-integration-test</phase>
                        <goals>
                            <goal>jar</goal>
                        </goals>
                        <configuration>
                            <attach>false</attach>
                            <excludes>
                                <exclude>**/*__*.class</exclude>
                                <exclude>org/**</exclude>
                                <exclude>META-INF/build-info.properties</exclude>
                                <exclude>META-INF/native-image/**</exclude>
                                <exclude>META-INF/sbom/**</exclude>
                            </excludes>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.cyclonedx</groupId>
                <artifactId>cyclonedx-maven-plugin</artifactId>
            </plugin>
            <plugin>
                <groupId>org.springframework.boot</groupId>
                <artifactId>spring-boot-maven-plugin</artifactId>
                <configuration>
                    <jvmArguments>${hazelcast.jvm-flags} ${unsafe.jvm-flags}</jvmArguments>
                    <includeOptional>true</includeOptional>
                    <excludeGroupIds>org.checkerframework</excludeGroupIds>
                    <!-- What is installed is the plain jar -->
                    <attach>false</attach>
                </configuration>
                <executions>
                    <execution>
                        <goals>
                            <goal>build-info</goal>
                            <!-- Centers start with spring.aot.enabled=true, which needs these classes -->
                            <goal>process-aot</goal>
                        </goals>
                        <configuration>
                            <jvmArguments>${hazelcast.jvm-flags} ${unsafe.jvm-flags} ${short.jvm-flags}</jvmArguments>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <id>jdk-24</id>
            <activation>
                <jdk>[24,)</jdk>
            </activation>
            <properties>
                <unsafe.jvm-flags>--sun-misc-unsafe-memory-access=allow</unsafe.jvm-flags>
            </properties>
        </profile>
    </profiles>
</project>
