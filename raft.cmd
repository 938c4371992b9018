@echo off
rem A short way to everything in a clone on Windows: raft demo, raft test, raft get ...   See raft help, and the script raft.
rem Without delayed expansion, which would remove the exclamation marks of values.
setlocal EnableExtensions DisableDelayedExpansion
set "HERE=%~dp0"
rem The program prints commands with this name. PowerShell needs the folder before it, and cmd accepts that.
set "RAFT_COMMAND=raft"
if /i "%CD%\"=="%HERE%" set "RAFT_COMMAND=.\raft"
set "DOTNET_NOLOGO=1"
set "DOTNET_CLI_TELEMETRY_OPTOUT=1"

where dotnet >nul 2>nul || (
  echo raft: the .NET 11 SDK is needed, and there is no dotnet command here: https://dotnet.microsoft.com/download 1>&2
  exit /b 3
)

set "VERB=%~1"
if "%VERB%"=="" set "VERB=help"
set "ABOUT=%VERB%"
if /i "%VERB%"=="help" set "ABOUT=%~2"
set "PROJECT=Raft.Host"
for %%v in (test trace) do if /i "%ABOUT%"=="%%v" set "PROJECT=Raft.Specs"
for %%v in (simulate chaos fuzz check-history measure docs) do if /i "%ABOUT%"=="%%v" set "PROJECT=Raft.Specs\Tools"
set "ASSEMBLY=%HERE%%PROJECT%\bin\Release\net11.0\%PROJECT:\=.%.dll"
if /i "%~2"=="--help" goto help_verb
if /i "%VERB%"=="build" goto build_verb
if /i "%VERB%"=="publish" (
  echo raft: the native program is for Linux. On this system use the JIT build: see Raft.Host/docs/install.md 1>&2
  exit /b 3
)
if /i "%VERB%"=="format" goto format_verb
if /i "%VERB%"=="help" goto help_verb
if /i "%VERB%"=="test-pure" goto pure_verb
rem Each seed creates many objects. With a larger generation 0 there are only a tenth of the collections.
if /i "%VERB%"=="simulate" if "%DOTNET_GCgen0size%"=="" set "DOTNET_GCgen0size=0x4000000"
call :build %PROJECT% || exit /b 3
dotnet "%ASSEMBLY%" %*
exit /b %ERRORLEVEL%

:help_verb
call :build %PROJECT% || exit /b 3
dotnet "%ASSEMBLY%" %ABOUT% --help
exit /b %ERRORLEVEL%

:pure_verb
set "FILTER=FullyQualifiedName~Raft"
if not "%~2"=="" set "FILTER=FullyQualifiedName~%~2"
:next_name
shift
if "%~2"=="" goto run_pure
set "FILTER=%FILTER%|FullyQualifiedName~%~2"
goto next_name
:run_pure
call :build Raft.Specs\Pure || exit /b 3
dotnet test "%HERE%Raft.Specs\Pure\bin\Release\net11.0\Raft.Specs.Pure.dll" --nologo --filter "%FILTER%" -- RunConfiguration.TreatNoTestsAsError=true
exit /b %ERRORLEVEL%

:build_verb
call :build Raft.Host || exit /b 3
call :build Raft.Specs || exit /b 3
exit /b 0

:format_verb
if /i "%~2"=="--check" goto check_format
dotnet format "%HERE%RaftAkka.sln"
exit /b %ERRORLEVEL%

rem A build applies the rules of the analyzers too, and needs a fifth of the time of dotnet format.
:check_format
dotnet build "%HERE%RaftAkka.sln" -c Release -p:RunAnalyzers=true --no-incremental -v q 1>&2 || exit /b 2
dotnet format whitespace --folder "%HERE%." --verify-no-changes
exit /b %ERRORLEVEL%

rem The stamp has the start time of the last successful build. If a source is newer, the project is built again.
:build
set "STAMP=%HERE%%1\obj\raft.stamp"
if exist "%STAMP%" if exist "%HERE%%1\bin\Release\net11.0\*.deps.json" (
  powershell -NoProfile -Command ^
    "$at = (Get-Item -LiteralPath $env:STAMP).LastWriteTimeUtc; Set-Location -LiteralPath $env:HERE;" ^
    "$newer = Get-ChildItem Raft.Host, Raft.Actors, Raft.Specs, hocon, Directory.*, global.json -Recurse |" ^
    "  Where-Object { $_.LastWriteTimeUtc -gt $at -and $_.FullName -notmatch '\\(bin|obj|TestResults)(\\|$)' -and" ^
    "    -not $_.PSIsContainer } | Select-Object -First 1; exit [int]($null -ne $newer)" && exit /b 0
)
echo raft: building %1 1>&2
if not exist "%HERE%%1\obj" mkdir "%HERE%%1\obj"
type nul >"%STAMP%.begun"
rem ReadyToRun code starts sooner. Not every system and package source has its compiler.
set "AHEAD="
dotnet restore "%HERE%%1" -p:CompileAhead=true >nul 2>nul && set "AHEAD=-p:CompileAhead=true --no-restore"
dotnet build "%HERE%%1" -c Release -p:RunAnalyzers=false %AHEAD% -v q -clp:NoSummary 1>&2 || exit /b 3
move /y "%STAMP%.begun" "%STAMP%" >nul
exit /b 0
