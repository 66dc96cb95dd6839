@echo off
rem bin/cluster for Windows.
rem
rem bin\cluster.cmd          builds, and starts each of the three dispatch centers that is down, in a window of its own
rem bin\cluster.cmd stop     begins the graceful shutdown of all three
rem
rem For the tasks of VS Code:
rem bin\cluster.cmd build    only builds
rem bin\cluster.cmd center   only runs the center that CITY_NAME and PORT name
rem
rem Uses JAVA_HOME and DISPATCH_JAVA_OPTS, as bin/center does. stop logs in with DISPATCH_PASSWORD, if it is set.
setlocal
cd /d "%~dp0.."
if "%~1"=="" goto run
if "%~1"=="stop" goto stop
if "%~1"=="build" goto build
if "%~1"=="center" goto center
echo dispatch: unknown argument %~1; bin\cluster.cmd has only stop, build and center >&2
exit /b 1

:run
call :build
if errorlevel 1 exit /b 1
call :open Gotham 4900
call :open Metropolis 4901
call :open Capitol 4902
exit /b 0

:open
set "CITY_NAME=%1"
set "PORT=%2"
echo dispatch: %CITY_NAME% is at http://localhost:%PORT%
rem After a failure, the window stays open to show the log
start "%CITY_NAME%" cmd /d /c "call bin\cluster.cmd center || pause"
exit /b 0

:stop
set "refused=0"
for %%p in (4900 4901 4902) do call :shutdown %%p
exit /b %refused%

:shutdown
set "login="
rem curl reads the variable itself, because cmd would interpret the characters of a password
if defined DISPATCH_PASSWORD set "login=--variable %%DISPATCH_PASSWORD --expand-user dispatcher:{{DISPATCH_PASSWORD}}"
curl -fs %login% -X POST http://localhost:%1/actuator/shutdown >nul
rem 22 is an error of HTTP, and 2 comes from a curl before 8.3, which lacks these options. A center that is down already gives 7
if not "%ERRORLEVEL%"=="22" if not "%ERRORLEVEL%"=="2" exit /b 0
echo dispatch: cannot stop the center at port %1; set DISPATCH_PASSWORD to its password, or press Ctrl-C in its window >&2
set "refused=1"
exit /b 0

:build
call .\mvnw.cmd -ntp -pl src/center -am -Dmaven.test.skip=true -Dthird-party.skip package
exit /b %ERRORLEVEL%

:center
if not defined CITY_NAME goto unnamed
if not defined PORT goto unnamed
rem Each center runs a copy of the jars, because Windows cannot replace a file that is open
set "folder=target\center-%PORT%"
rem So this fails if the center runs, also while it is still starting
del "%folder%\dispatch.jar" >nul 2>nul
if exist "%folder%\dispatch.jar" goto up
rem Finds a center that was started in another way, for example by a debugger
curl -fs --max-time 5 http://127.0.0.1:%PORT%/livez >nul 2>nul
if not errorlevel 1 goto up

set "java=java"
if defined JAVA_HOME set "java=%JAVA_HOME%\bin\java"
if not defined DISPATCH_JAVA_OPTS set "DISPATCH_JAVA_OPTS=-Xmx1g -XX:+UseSerialGC"
"%java%" -Djarmode=tools -jar target\dispatch.jar extract --force --destination "%folder%"
if errorlevel 1 exit /b 1
"%java%" -XX:+IgnoreUnrecognizedVMOptions --sun-misc-unsafe-memory-access=allow -XX:+ExitOnOutOfMemoryError -Dspring.aot.enabled=true %DISPATCH_JAVA_OPTS% -jar target/center-%PORT%/dispatch.jar
exit /b %ERRORLEVEL%

:up
echo dispatch: %CITY_NAME% is already up at http://localhost:%PORT%
exit /b 0

:unnamed
echo dispatch: set CITY_NAME and PORT, or run bin\cluster.cmd without an argument >&2
exit /b 1
