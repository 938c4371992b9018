using System.Diagnostics;
using System.Text;

namespace Raft.Specs.Tools.Fixtures;

/// <summary>A process of Raft.Host.</summary>
internal sealed class HostProcess : IAsyncDisposable
{
    /// <summary>The option of <c>raft node</c> and <c>raft demo</c> to stop when their standard input ends.</summary>
    public const string StopWithParent = "--stop-with-parent";

    private readonly StringBuilder _output = new();
    private readonly StringBuilder _error = new();
    private readonly Process _process;
    private Action<string>? _follower;

    private HostProcess(Process process)
    {
        _process = process;
        process.OutputDataReceived += (_, line) => Keep(_output, line.Data, isFollowed: true);
        process.ErrorDataReceived += (_, line) => Keep(_error, line.Data, isFollowed: false);
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
    }

    public static HostProcess Start(params string[] arguments) => StartWith([], arguments);

    /// <summary>Starts a command of Raft.Specs.Tools instead.</summary>
    public static HostProcess StartSpecs(params string[] arguments) => StartSpecs([], arguments);

    /// <summary>The same with more environment variables.</summary>
    public static HostProcess StartSpecs(Dictionary<string, string> variables, params string[] arguments) =>
        StartProgram(["dotnet", typeof(HostProcess).Assembly.Location], variables, arguments);

    /// <summary>Starts an executable file instead, such as an installed tool.</summary>
    public static HostProcess StartFile(string path, params string[] arguments) => StartProgram([path], [], arguments);

    /// <summary>Starts the program of another version.</summary>
    /// <param name="program">Its Raft.Host.dll.</param>
    /// <param name="arguments">The arguments.</param>
    public static HostProcess StartVersion(string program, params string[] arguments) =>
        StartVersion(program, [], arguments);

    /// <summary>The same with more environment variables.</summary>
    public static HostProcess StartVersion(
        string program, Dictionary<string, string> variables, params string[] arguments) =>
        StartProgram(["dotnet", program], variables, arguments);

    /// <summary>Starts the process with more environment variables.</summary>
    public static HostProcess StartWith(Dictionary<string, string> variables, params string[] arguments) =>
        StartProgram(TestedProgram.Command, variables, arguments);

    /// <summary>Starts the process with another command before it, such as <c>nsenter</c>.</summary>
    public static HostProcess StartAfter(string[] command, params string[] arguments) =>
        StartProgram([.. command, .. TestedProgram.Command], [], arguments);

    private static HostProcess StartProgram(
        string[] program, Dictionary<string, string> variables, string[] arguments)
    {
        // If the run of the specs is ended in any way, its nodes and demos end too.
        if (arguments is ["node" or "demo", ..] && !arguments.Contains(StopWithParent))
            arguments = [.. arguments, StopWithParent];
        if (IgnoresInterrupts())
            program = ["env", "--default-signal=INT", .. program];
        var start = new ProcessStartInfo(program[0], [.. program[1..], .. arguments])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        };
        start.Environment.Remove("RAFT_NODES");
        start.Environment.Remove("RAFT_COMMAND");
        foreach (var (name, value) in variables)
            start.Environment[name] = value;
        return new HostProcess(Process.Start(start)!);
    }

    public int Id => _process.Id;

    /// <summary>The CPU time so far.</summary>
    public TimeSpan Cpu => Now.TotalProcessorTime;

    /// <summary>The same for several processes together.</summary>
    public static TimeSpan CpuOf(IEnumerable<HostProcess> processes) =>
        processes.Aggregate(TimeSpan.Zero, (sum, process) => sum + process.Cpu);

    /// <summary>The resident memory now, and the most so far, in bytes.</summary>
    public (long Now, long Peak) Memory => (Now.WorkingSet64, Now.PeakWorkingSet64);

    private Process Now
    {
        get
        {
            _process.Refresh();
            return _process;
        }
    }

    public bool HasExited => _process.HasExited;

    /// <summary>Whether the specs ended the process or waited for its end.</summary>
    public bool WasEnded { get; private set; }

    public string Output
    {
        get
        {
            lock (_output)
                return _output.ToString();
        }
    }

    public string Error
    {
        get
        {
            lock (_error)
                return _error.ToString();
        }
    }

    /// <summary>Passes on each line of its output: those until now, and the later ones.</summary>
    public void Follow(Action<string> follower)
    {
        lock (_output)
        {
            Array.ForEach(Output.Split('\n', StringSplitOptions.RemoveEmptyEntries), follower);
            _follower = follower;
        }
    }

    /// <summary><c>kill -9</c>: the process runs no more code.</summary>
    public async Task Kill()
    {
        WasEnded = true;
        _process.Kill();
        await _process.WaitForExitAsync();
    }

    /// <summary>Sends a signal, as a service manager or a terminal does.</summary>
    public void Signal(string name)
    {
        WasEnded |= name is "KILL" or "TERM" or "INT";
        Process.Start("kill", [$"-{name}", $"{_process.Id}"]).WaitForExit();
    }

    /// <summary>Writes a line to its standard input.</summary>
    public void Type(string line)
    {
        _process.StandardInput.Write(line + "\n");
        _process.StandardInput.Flush();
    }

    /// <summary>Closes its standard input, as the end of its parent does.</summary>
    public void CloseInput() => _process.StandardInput.Close();

    /// <summary>
    /// Waits until its output contains a text. Fails after a limit, or when the process ends without it.
    /// </summary>
    public Task WaitForOutput(string text, int times = 1) => Wait.Until($"the process printed '{text}'", async () =>
    {
        var hasEnded = HasExited;
        if (hasEnded)
            await Exit(ProcessCluster.MaxWait); // and until its last lines are read
        var hasPrinted = Output.Split(text).Length > times;
        Assert.True(hasPrinted || !hasEnded, $"The process ended and did not print '{text}'\n{Output}\n{Error}");
        return hasPrinted;
    }, () => $"{Output}\n{Error}");

    /// <summary>Waits for its exit code. Fails after a limit.</summary>
    public async Task<int> Exit(TimeSpan within)
    {
        WasEnded = true;
        using var patience = new CancellationTokenSource(within);
        try
        {
            await _process.WaitForExitAsync(patience.Token);
            return _process.ExitCode;
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException($"The process still runs after {within}.\n{Output}\n{Error}");
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
            await Kill();
        _process.Dispose();
    }

    /// <summary>
    /// Whether this run ignores SIGINT. Shells start background commands in this way, and child processes inherit it.
    /// Then a program keeps ignoring the signal.
    /// </summary>
    private static bool IgnoresInterrupts()
    {
        const string status = "/proc/self/status";
        const ulong interrupt = 1UL << (2 - 1);
        if (!File.Exists(status))
            return false;
        var ignored = File.ReadLines(status).First(l => l.StartsWith("SigIgn:", StringComparison.Ordinal));
        return (Convert.ToUInt64(ignored["SigIgn:".Length..].Trim(), 16) & interrupt) != 0;
    }

    private void Keep(StringBuilder text, string? line, bool isFollowed)
    {
        if (line is null)
            return;
        lock (text)
        {
            text.Append(line).Append('\n');
            if (isFollowed)
                _follower?.Invoke(line);
        }
    }
}
