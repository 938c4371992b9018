using System.Diagnostics;
using System.Globalization;
using System.Net;

namespace Raft.Specs.Tools.Chaos;

/// <summary>
/// A network for each node, with a cable to this process's network that can lose all packets. So TCP sees a real
/// failure: it sends again, ever more rarely, and no connection is closed. It needs Linux and root. The networks end
/// with this process.
/// </summary>
internal sealed class Cables : IDisposable
{
    // No machine has this address, so a packet for it is lost.
    private const string Nowhere = "02:00:00:00:00:01";
    private const string End = "eth0";

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    // Of each run on this machine.
    private readonly int _subnet = 64 + (Environment.ProcessId % 128);
    private readonly List<Process> _networks = [];

    /// <summary>The address of this process for all nodes.</summary>
    public string Hub => HubOf(1);

    /// <summary>Connects the networks. If this machine cannot, returns null and the reason.</summary>
    public static Cables? Connect(int size, out string problem)
    {
        problem = !OperatingSystem.IsLinux() ? "it needs Linux"
            : !Environment.IsPrivilegedProcess ? "it needs root"
            : "";
        if (problem.Length > 0)
            return null;
        var cables = new Cables();
        try
        {
            for (var node = 1; node <= size; node++)
                cables.Connect(node);
            return cables;
        }
        catch (Exception missing) when (missing is InvalidOperationException or System.ComponentModel.Win32Exception)
        {
            problem = missing.Message.TrimEnd();
            cables.Dispose();
            return null;
        }
    }

    /// <summary>The address of a node.</summary>
    public string AddressOf(int node) => string.Create(CultureInfo.InvariantCulture, $"10.{_subnet}.{node}.2");

    /// <summary>The node with this address, or null.</summary>
    public int? NodeAt(IPAddress address) =>
        Enumerable.Range(1, _networks.Count).Cast<int?>()
            .FirstOrDefault(node => address.MapToIPv4().Equals(IPAddress.Parse(AddressOf(node!.Value))));

    /// <summary>The command that runs a program in the network of a node.</summary>
    public string[] In(int node) => ["nsenter", "--target", $"{_networks[node - 1].Id}", "--net"];

    /// <summary>Loses all packets to a node, from it, or both.</summary>
    public void Lose(int node, bool to, bool from)
    {
        string[] LoseAt(string address, string device) =>
            ["ip", "neigh", "replace", address, "lladdr", Nowhere, "nud", "permanent", "dev", device];
        if (to)
            Run(LoseAt(AddressOf(node), NameOf(node)));
        if (from)
            Run([.. In(node), .. LoseAt(HubOf(node), End)]);
    }

    /// <summary>Loses no packets of a node any more.</summary>
    public void Heal(int node)
    {
        // Without an entry the next packet asks for the right address.
        TryRun(["ip", "neigh", "del", AddressOf(node), "dev", NameOf(node)]);
        TryRun([.. In(node), "ip", "neigh", "del", HubOf(node), "dev", End]);
    }

    public void Dispose()
    {
        foreach (var network in _networks)
        {
            network.Kill();
            network.WaitForExit();
            network.Dispose();
        }
    }

    private static string NameOf(int node) =>
        string.Create(CultureInfo.InvariantCulture, $"raft{Environment.ProcessId}-{node}");

    private string HubOf(int node) => string.Create(CultureInfo.InvariantCulture, $"10.{_subnet}.{node}.1");

    private void Connect(int node)
    {
        // It ends with this process, because its input ends. Then the network and its cable are gone.
        var start = new ProcessStartInfo("unshare", ["--net", "cat"]) { RedirectStandardInput = true };
        var network = Process.Start(start)!;
        _networks.Add(network);
        string? Of(string process) => new FileInfo($"/proc/{process}/ns/net").LinkTarget;
        for (var clock = Stopwatch.StartNew(); Of($"{network.Id}") is not { } its || its == Of("self");)
        {
            if (network.HasExited || clock.Elapsed > MaxWait)
                throw new InvalidOperationException("unshare cannot make a network");
            Thread.Sleep(5);
        }

        var name = NameOf(node);
        Run(["ip", "link", "add", name, "type", "veth", "peer", "name", End, "netns", $"{network.Id}"]);
        Run(["ip", "addr", "add", $"{HubOf(node)}/24", "dev", name]);
        Run(["ip", "link", "set", name, "up"]);
        Run([.. In(node), "ip", "addr", "add", $"{AddressOf(node)}/24", "dev", End]);
        Run([.. In(node), "ip", "link", "set", End, "up"]);
        Run([.. In(node), "ip", "link", "set", "lo", "up"]);
        Run([.. In(node), "ip", "route", "add", "default", "via", HubOf(node)]);
    }

    private static void Run(string[] command)
    {
        if (TryRun(command) is { } problem)
            throw new InvalidOperationException($"{string.Join(' ', command)}: {problem}");
    }

    private static string? TryRun(string[] command)
    {
        using var process = Process.Start(
            new ProcessStartInfo(command[0], command[1..]) { RedirectStandardError = true })!;
        var problem = process.StandardError.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0 ? null : problem;
    }
}
