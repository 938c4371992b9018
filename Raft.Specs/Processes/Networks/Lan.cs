using System.Diagnostics;
using Raft.Specs.Processes.Shipped;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Networks;

/// <summary>
/// Machines on a switch, each with its own network and its own /etc/hosts. Machine N has 10.9.0.N and fd09::N, and its
/// port on the switch is vN. Machine 0 is the switch and the client. None of them reaches the real network.
/// </summary>
internal sealed class Lan : IAsyncDisposable
{
    private readonly List<HostProcess> _processes = [];

    public TempFolder Folder { get; } = TempFolder.Create("lan");

    public async Task Connect(int machines)
    {
        for (var i = 0; i <= machines; i++)
        {
            // It ends with this process, because its input ends.
            _processes.Add(HostProcess.StartFile("unshare", "--net", "--mount", "sh", "-c", "echo up; exec cat"));
            await _processes[i].WaitForOutput("up");
            await Run(0, i == 0
                ? "ip link add eth0 address 02:00:00:00:00:64 type bridge"
                : $"ip link add v{i} type veth peer name eth0 netns {_processes[i].Id}; "
                    + $"ip link set v{i} master eth0 up");
            var number = i == 0 ? 100 : i;
            await Run(i, $"""
                ip link set lo up; ip link set eth0 up
                ip addr add 10.9.0.{number}/24 dev eth0; ip addr add fd09::{number}/64 dev eth0 nodad
                touch hosts{i}; mount --bind hosts{i} /etc/hosts
                """);
        }
    }

    public void SetHosts(int machine, string lines) =>
        File.WriteAllText($"{Folder}/hosts{machine}", $"127.0.0.1 localhost\n{lines}\n");

    /// <summary>Starts the program on a machine.</summary>
    public HostProcess Start(int machine, params string[] arguments)
    {
        _processes.Add(HostProcess.StartAfter(["env", .. On(machine)], arguments));
        return _processes[^1];
    }

    /// <summary>Runs commands of the shell in <see cref="Folder"/>. They must succeed.</summary>
    public async Task<string> Run(int machine, string script)
    {
        await using var shell = HostProcess.StartFile("env", [.. On(machine), "sh", "-ec", $"cd '{Folder}'; {script}"]);
        Assert.True(
            await shell.Exit(ProcessCluster.MaxWait * 2) == 0,
            $"{script}\n{shell.Output}{shell.Error}{string.Join('\n', _processes.Select(p => p.Output + p.Error))}");
        return shell.Output;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes)
            await process.DisposeAsync();
        Folder.Dispose();
    }

    private string[] On(int machine) =>
        ["RESOLV_MULTI=on", "no_proxy=*", "nsenter", "--target", $"{_processes[machine].Id}", "--net", "--mount"];
}

/// <summary>A spec with a <see cref="Lan"/>. It is skipped with the reason if this machine cannot make one.</summary>
public sealed class LanFactAttribute : FactAttribute
{
    private const string Trial = "ip link add b0 type bridge; ip link add v0 type veth; ip addr add fd09::1 dev v0; "
        + "tc qdisc add dev v0 root tbf rate 1mbit burst 16k latency 1s; mount --bind /etc/hosts /etc/hosts";

    public LanFactAttribute() =>
        Skip = ProgramFactAttribute.Problem("unshare", "nsenter", "ip", "tc", "curl") ?? Problem();

    private static string? Problem()
    {
        using var trial = Process.Start(
            new ProcessStartInfo("unshare", ["-nm", "sh", "-ec", Trial]) { RedirectStandardError = true })!;
        var error = trial.StandardError.ReadToEnd();
        trial.WaitForExit();
        return trial.ExitCode == 0 ? null : $"It needs root and network namespaces: {error.Trim()}";
    }
}
