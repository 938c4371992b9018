using System.CommandLine;
using Raft.Host.Cli;

namespace Raft.Specs.Tools.Fixtures;

/// <summary>Runs one command line in this process and keeps its output.</summary>
internal sealed record CliRun(int Code, string Output, string Error)
{
    /// <summary>Runs a command that must succeed. On a busy machine its default time limit can be too short.</summary>
    public static Task<CliRun> RunPatiently(params string[] arguments) =>
        Run(arguments.Contains("--timeout") ? arguments : [.. arguments, "--timeout", "30s"]);

    public static async Task<CliRun> Run(params string[] arguments)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var code = await CommandLine.Run(arguments, new InvocationConfiguration { Output = output, Error = error });
        return new CliRun(code, output.ToString().ReplaceLineEndings("\n"), error.ToString().ReplaceLineEndings("\n"));
    }
}
