FROM eclipse-temurin:25-jre AS extracted
COPY target/site-watch.jar /
RUN java -Djarmode=tools -jar /site-watch.jar extract --destination /app

FROM eclipse-temurin:25-jre
COPY --from=extracted /app /app
WORKDIR /app
ENV SPRING_PROFILES_ACTIVE=production
# Archives the classes of a start (CDS). This run ends before Dispatch starts, and connects to no database
RUN java -XX:ArchiveClassesAtExit=classes.jsa -Xlog:cds=off -Dspring.context.exit=onRefresh -jar site-watch.jar \
      --spring.datasource.url=jdbc:postgresql:unused --spring.sql.init.mode=never
USER 10001:10001
# Without a shell, so that Java gets the signal to stop
ENTRYPOINT ["java", "-XX:SharedArchiveFile=classes.jsa", "-XX:MaxRAMPercentage=60", "-XX:+ExitOnOutOfMemoryError", "-jar", "site-watch.jar"]
