@echo off
rem Runs Flotilla on Windows, from a distribution or from a checkout that Maven has built.
rem   JAVA_HOME       the Java to run with (25 or newer); else the java on PATH
rem   FLOTILLA_HEAP   heap of a broker, such as 1g (default: 512m)
rem   FLOTILLA_OPTS   more options for the JVM
setlocal DisableDelayedExpansion

set "root=%~dp0.."
set "jars=%root%\lib"
for /d %%d in ("%root%\broker\target\flotilla-*") do set "jars=%root%\broker\target\%%~nxd\%%~nxd\lib"
if not exist "%jars%" (
  echo flotilla: no libraries found. In a checkout, first run: mvn -pl sim -am "-Dmaven.test.skip" package 1>&2
  exit /b 1
)

set "java=java"
if defined JAVA_HOME set "java=%JAVA_HOME%\bin\java.exe"
if defined JAVA_HOME if not exist "%java%" (
  echo flotilla: there is no bin\java.exe in JAVA_HOME; correct or unset it 1>&2
  exit /b 1
)

rem bin/flotilla gives the reasons for these options.
if not defined FLOTILLA_HEAP set "FLOTILLA_HEAP=512m"
set "options=-Xmx256m -XX:TieredStopAtLevel=1 -Dflotilla.log.level=WARN"
if "%~1"=="start" set "options=-Xmx%FLOTILLA_HEAP% -XX:+ExitOnOutOfMemoryError -Dio.netty.leakDetection.level=disabled"
set "access=--add-opens=java.base/java.nio=ALL-UNNAMED -Dio.netty.tryReflectionSetAccessible=true --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow"

set "CLASSPATH=%jars%\*"
"%java%" %options% %access% "-Dflotilla.home=%root%" %FLOTILLA_OPTS% io.flotilla.broker.cli.Flotilla %*
exit /b %ERRORLEVEL%
