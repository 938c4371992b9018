namespace Raft.Host.Output;

/// <summary>The syntax of a shell, for commands that the user will copy.</summary>
internal enum ShellSyntax { Posix, PowerShell, Cmd }

/// <summary>Writes hints for the shell that started this process.</summary>
internal static class ShellHint
{
    private static ShellSyntax Current => Detect(OperatingSystem.IsWindows(), Environment.GetEnvironmentVariable);

    /// <summary>Tells the shell from the variables that it passes on.</summary>
    public static ShellSyntax Detect(bool isWindows, Func<string, string?> variable)
    {
        // Git Bash and Cygwin.
        if (!isWindows || variable("SHELL") is { Length: > 0 })
            return ShellSyntax.Posix;
        // cmd sets PROMPT, also when PowerShell starts raft.cmd. PowerShell adds the modules of the user to its path.
        var hasUserModules = variable("USERPROFILE") is { Length: > 0 } home
            && (variable("PSModulePath") ?? "").Contains(home, StringComparison.OrdinalIgnoreCase);
        return variable("PROMPT") is null || hasUserModules ? ShellSyntax.PowerShell : ShellSyntax.Cmd;
    }

    /// <summary>The command that sets an environment variable.</summary>
    public static string Set(string name, string value, ShellSyntax? shell = null) => (shell ?? Current) switch
    {
        ShellSyntax.PowerShell => $"$env:{name} = '{value.Replace("'", "''", StringComparison.Ordinal)}'",
        ShellSyntax.Cmd => $"set \"{name}={value}\"",
        _ => $"export {name}={Word(value, ShellSyntax.Posix)}",
    };

    /// <summary>A path or other text as one argument, in quotes if it needs them.</summary>
    public static string Word(string text, ShellSyntax? shell = null)
    {
        var syntax = shell ?? Current;
        var plain = syntax == ShellSyntax.Posix ? "-_./:,=@+" : @"-_./:\";
        return syntax switch
        {
            _ when text.Length > 0 && text.All(one => char.IsLetterOrDigit(one) || plain.Contains(one)) => text,
            ShellSyntax.PowerShell => $"'{text.Replace("'", "''", StringComparison.Ordinal)}'",
            ShellSyntax.Cmd => $"\"{text}\"",
            _ => $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'",
        };
    }
}
