using Raft.Host.Output;

namespace Raft.Specs.InProcess.Host.Cli;

/// <summary>Commands that the program prints for the user to copy.</summary>
public sealed class ShellHintSpecs
{
    [Theory]
    [InlineData(false, "", "Posix")]
    [InlineData(true, "SHELL=/usr/bin/bash", "Posix")]
    [InlineData(true, @"PROMPT=$P$G|USERPROFILE=C:\Users\ana|PSModulePath=C:\Program Files\Modules", "Cmd")]
    [InlineData(true, @"PROMPT=$P$G|USERPROFILE=C:\Users\ana|PSModulePath=C:\Users\ana\Modules;C:\All", "PowerShell")]
    [InlineData(true, "", "PowerShell")]
    public void The_variables_tell_the_shell(bool isWindows, string variables, string shell)
    {
        var values = variables.Split('|').Select(one => one.Split('=')).ToDictionary(one => one[0], one => one[^1]);

        Assert.Equal(shell, $"{ShellHint.Detect(isWindows, values.GetValueOrDefault)}");
    }

    [Theory]
    [InlineData("Posix", "http://a:1,http://b:1", "export V=http://a:1,http://b:1", "http://a:1,http://b:1")]
    [InlineData("Posix", "ana's files", @"export V='ana'\''s files'", @"'ana'\''s files'")]
    [InlineData("PowerShell", @"C:\data", @"$env:V = 'C:\data'", @"C:\data")]
    [InlineData("PowerShell", "ana's files", "$env:V = 'ana''s files'", "'ana''s files'")]
    [InlineData("Cmd", "R&D files", "set \"V=R&D files\"", "\"R&D files\"")]
    public void Each_shell_gets_its_own_syntax(string name, string text, string variable, string argument)
    {
        var shell = Enum.Parse<ShellSyntax>(name);

        Assert.Equal((variable, argument), (ShellHint.Set("V", text, shell), ShellHint.Word(text, shell)));
    }
}
