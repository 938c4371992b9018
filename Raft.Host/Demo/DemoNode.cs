using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using Raft.AspNetCore;
using Raft.Host.Live;

namespace Raft.Host.Demo;

/// <summary>One node of the demo: a separate process of this program.</summary>
internal sealed class DemoNode
{
    /// <summary>The most nodes of a demo: as many as there are files hocon/node-N.conf.</summary>
    public const int Most = 5;

    // The last lines of a node that fails; a node may write many lines before.
    private const int KeptLines = 5;

    private readonly Queue<string> _lastLines = new();

    /// <param name="number">Its number, from 1.</param>
    /// <param name="count">How many there are.</param>
    /// <param name="portOffset">What is added to every port.</param>
    /// <param name="hocon">The folder of the configuration files.</param>
    /// <param name="data">The folder that holds the nodes' folders.</param>
    public DemoNode(int number, int count, int portOffset, string hocon, string data)
    {
        Number = number;
        HttpPort = 8000 + portOffset + number;
        RemotingPort = 9000 + portOffset + number;
        Arguments = count == 3 && portOffset == 0
            ? ["node", "--config", Path.Combine(hocon, $"node-{number}.conf"), "--data", data]
            : [
                "node", "--config", Path.Combine(hocon, "common.conf"), "--data", data,
                "--set", $"raft.node=node-{number}",
                "--set", $"raft.host.http.port={HttpPort}",
                .. Enumerable.Range(1, count).SelectMany(member =>
                    new[]
                    {
                        "--set", $"raft.members.node-{member}=127.0.0.1:{9000 + portOffset + member}",
                        "--set",
                        $"raft.host.dashboard.nodes.node-{member}=http://127.0.0.1:{8000 + portOffset + member}",
                    }),
            ];
    }

    /// <summary>A node that has the address of a seed node, and gets the other addresses from it.</summary>
    /// <param name="number">Its number, from 1.</param>
    /// <param name="portOffset">What is added to every port.</param>
    /// <param name="hocon">The folder of the configuration files.</param>
    /// <param name="data">The folder that holds the nodes' folders.</param>
    public static DemoNode InCluster(int number, int portOffset, string hocon, string data)
    {
        var (http, remoting) = (8000 + portOffset + number, 9000 + portOffset + number);
        return new DemoNode(number, http, remoting,
        [
            "node", "--config", Path.Combine(hocon, $"cluster-{number}.conf"), "--data", data,
            // Shorter than the defaults, so that a user can watch it. A cluster in use needs more time.
            "--set", "raft.autopilot.stabilisation=3s", "--set", "raft.autopilot.dead-server=30s",
            "--set", $"raft.host.http.port={http}", "--set", $"raft.members.node-{number}=127.0.0.1:{remoting}",
            "--set", $"akka.cluster.seed-nodes=[\"akka.tcp://raft@127.0.0.1:{9001 + portOffset}\"]",
        ]);
    }

    /// <param name="number">Its number, from 1.</param>
    /// <param name="httpPort">Where clients reach it.</param>
    /// <param name="remotingPort">Where its peers reach it.</param>
    /// <param name="arguments">The command line that starts it, without the program's name.</param>
    public DemoNode(int number, int httpPort, int remotingPort, IReadOnlyList<string> arguments) =>
        (Number, HttpPort, RemotingPort, Arguments) = (number, httpPort, remotingPort, arguments);

    public int Number { get; }

    public string Name => $"node-{Number}";

    public int HttpPort { get; }

    public int RemotingPort { get; }

    public Uri Address => new($"http://127.0.0.1:{HttpPort}");

    /// <summary>The command line that starts this node, without the program's name.</summary>
    public IReadOnlyList<string> Arguments { get; }

    public Process? Process { get; private set; }

    /// <summary>Whether processes can be paused here: Windows has no such signal.</summary>
    public static bool CanPause => !OperatingSystem.IsWindows();

    public bool IsRunning => Process is { HasExited: false };

    public bool IsPaused { get; private set; }

    public IReadOnlyList<string> LastLines
    {
        get
        {
            lock (_lastLines)
                return [.. _lastLines];
        }
    }

    /// <summary>How the process ended.</summary>
    public string Ending => Process!.ExitCode is > 128 and < 160 and var code
        ? string.Create(CultureInfo.InvariantCulture, $"killed by signal {code - 128}")
        : string.Create(CultureInfo.InvariantCulture, $"exit code {Process!.ExitCode}");

    /// <param name="control">The demo's remote control, for the node's page.</param>
    public void Start(DemoAccess? control = null)
    {
        var program = Environment.ProcessPath!;
        var start = new ProcessStartInfo(program)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        if (Path.GetFileNameWithoutExtension(program) == "dotnet")
            start.ArgumentList.Add(Environment.GetCommandLineArgs()[0]);
        foreach (var argument in Arguments.Append("--stop-with-parent"))
            start.ArgumentList.Add(argument);
        if (control is not null)
            start.Environment[DemoNetwork.Variable] = $"{control.Control} {control.Token}";
        IsPaused = false;
        Process = Process.Start(start)!;
        Process.OutputDataReceived += (_, line) => Keep(line.Data);
        Process.ErrorDataReceived += (_, line) => Keep(line.Data);
        Process.BeginOutputReadLine();
        Process.BeginErrorReadLine();
    }

    /// <summary>Ends the process at once.</summary>
    public async Task Kill()
    {
        if (!IsRunning)
            return;
        Process!.Kill(entireProcessTree: true);
        await Process.WaitForExitAsync();
        IsPaused = false;
    }

    /// <summary>Pauses the process: its connections stay open, and it does not answer.</summary>
    public void Pause()
    {
        if (IsRunning && !IsPaused)
            Signal(OperatingSystem.IsLinux() ? 19 : 17);       // SIGSTOP
        IsPaused = IsRunning;
    }

    /// <summary>Lets the process continue.</summary>
    public void Resume()
    {
        if (IsRunning && IsPaused)
            Signal(OperatingSystem.IsLinux() ? 18 : 19);       // SIGCONT
        IsPaused = false;
    }

    /// <summary>Asks the process to stop. If it still runs after the grace period, it is killed.</summary>
    public async Task Stop(TimeSpan grace)
    {
        if (Process is null || Process.HasExited)
            return;
        Resume();
        try
        {
            Process.StandardInput.Close();
        }
        catch (IOException)
        {
            // The process has ended in the meantime.
        }

        try
        {
            using var timeout = new CancellationTokenSource(grace);
            await Process.WaitForExitAsync(timeout.Token);
        }
        catch (OperationCanceledException)
        {
            await Kill();
        }
    }

    // The program kill may be missing, as in a small container.
    [DllImport("libc", EntryPoint = "kill")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SendSignal(int process, int signal);

    /// <summary>It fails only if the process has just ended.</summary>
    private void Signal(int signal) => _ = SendSignal(Process!.Id, signal);

    private void Keep(string? line)
    {
        if (string.IsNullOrWhiteSpace(line))
            return;
        lock (_lastLines)
        {
            _lastLines.Enqueue(line);
            if (_lastLines.Count > KeptLines)
                _lastLines.Dequeue();
        }
    }
}
