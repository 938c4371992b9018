namespace Raft.Specs.Tools.Fixtures;

/// <summary>The program whose processes the specs and the measurements start.</summary>
internal static class TestedProgram
{
    /// <summary>Has the path of a native program, such as <c>artifacts/raft</c>.</summary>
    public const string Variable = "RAFT_PROGRAM";

    /// <summary>The path of the native program, or null for the JIT build beside the specs.</summary>
    public static string? Native =>
        Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } path ? Path.GetFullPath(path) : null;

    /// <summary>The Raft.Host.dll beside the specs.</summary>
    public static string JitBuild => typeof(Raft.Host.Cli.CommandLine).Assembly.Location;

    /// <summary>The beginning of its command line.</summary>
    public static string[] Command => Native is { } path ? [path] : ["dotnet", JitBuild];

    /// <summary>The same for a shell.</summary>
    public static string Quoted => string.Join(' ', Command.Select(word => $"'{word}'"));
}
