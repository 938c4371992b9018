using System.Diagnostics;

namespace Raft.Specs.Tools.Fixtures;

/// <summary>Runs a program of the trade and waits for its end.</summary>
internal static class Tool
{
    private static readonly TimeSpan MaxTime = TimeSpan.FromMinutes(2);

    /// <summary>Runs a program that must succeed. Returns what it prints.</summary>
    public static async Task<string> Run(string folder, string program, params string[] arguments)
    {
        var (code, printed) = await Try(folder, program, arguments);
        Assert.True(code == 0, $"{program} {string.Join(' ', arguments)} ended with {code}:\n{printed}");
        return printed;
    }

    /// <summary>Runs a program. Returns its exit code, and what it prints on both outputs.</summary>
    public static async Task<(int Code, string Printed)> Try(string folder, string program, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        process.StandardInput.Close();
        using var limit = new CancellationTokenSource(MaxTime);
        try
        {
            var printed = await Task.WhenAll(
                process.StandardOutput.ReadToEndAsync(limit.Token), process.StandardError.ReadToEndAsync(limit.Token));
            await process.WaitForExitAsync(limit.Token);
            return (process.ExitCode, string.Concat(printed));
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw new TimeoutException($"{program} still runs after {MaxTime}");
        }
    }
}
