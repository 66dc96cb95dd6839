services:
  center:
    environment:
      # These centers end before the optimizing compiler pays
      JDK_JAVA_OPTIONS: -XX:TieredStopAtLevel=1
