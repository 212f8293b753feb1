@setlocal
@set NoDefaultCurrentDirectoryInExePath=1
@node "%~dp0dist\sdk\plugin\main.js" %*
