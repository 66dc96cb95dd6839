FROM eclipse-temurin:25-jre
COPY target/site-watch.jar /
ENV SPRING_PROFILES_ACTIVE=production
USER 10001:10001
# Without a shell, so that Java gets the signal to stop
ENTRYPOINT ["java", "-XX:MaxRAMPercentage=60", "-XX:+ExitOnOutOfMemoryError", "-jar", "/site-watch.jar"]
