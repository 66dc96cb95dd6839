# The main method, which tests do not call, finds these settings
spring.config.import: classpath:dispatch/application.yaml
