using System.Net;
using Akka.Configuration;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Host.Course.Controller;

/// <summary>The settings under <c>raft.host.controller</c>.</summary>
/// <param name="Enabled">Whether the node listens for a controller.</param>
/// <param name="Host">The address that it listens on.</param>
/// <param name="Port">The UDP port.</param>
/// <param name="KeyCase">How the fields of an entry are written in answers.</param>
/// <param name="MaxRequestBytes">A longer datagram is dropped.</param>
internal sealed record ControllerSettings(
    bool Enabled, IPAddress Host, int Port, EntryKeyCase KeyCase, int MaxRequestBytes)
{
    /// <summary>Networks besides this machine whose datagrams are accepted.</summary>
    public IReadOnlyList<IPNetwork> Networks { get; init; } = [];

    /// <summary>Where answers go; null for the address that the request came from.</summary>
    public DnsEndPoint? AnswerTo { get; init; }

    /// <summary>The most datagrams a second from one address; further ones are dropped.</summary>
    public int MaxRequestsPerSecond { get; init; } = 200;

    /// <summary>Reads and checks the settings.</summary>
    /// <exception cref="RaftConfigException">A setting cannot be used.</exception>
    public static ControllerSettings Create(Config config, SettingsReader read)
    {
        const string keyCase = "raft.host.controller.entry-key-case", answerTo = "raft.host.controller.answer-to";
        return new ControllerSettings(
            read.Switch("raft.host.controller.enabled"),
            read.Address("raft.host.controller.host"),
            read.Count("raft.host.controller.port", 1, 65535),
            config.GetString(keyCase)?.ToLowerInvariant() switch
            {
                "lower" => EntryKeyCase.Lower,
                "capitalised" or "capitalized" => EntryKeyCase.Capitalised,
                "upper" => EntryKeyCase.Upper,
                _ => throw read.Bad(keyCase, "must be lower or capitalised or upper"),
            },
            (int)read.Size("raft.host.controller.max-request-size", 256, 64 << 10))
        {
            Networks = [.. config.GetStringList("raft.host.controller.networks").Select(Network)],
            AnswerTo = config.GetString(answerTo) is not "source" and var address
                ? MemberRules.EndPoint(address) ?? throw read.Bad(answerTo, "must be source or host:port")
                : null,
            MaxRequestsPerSecond = read.Count("raft.host.controller.max-requests-per-second", 1, 1_000_000),
        };
    }

    private static IPNetwork Network(string text) => IPNetwork.TryParse(text, out var network)
        ? network
        : throw new RaftConfigException(
            "raft.host.controller.networks", text, "must be networks such as 172.16.0.0/12");
}

/// <summary>How <c>term</c>, <c>key</c> and <c>value</c> of an entry are written: courses differ in it.</summary>
internal enum EntryKeyCase
{
    /// <summary><c>term</c></summary>
    Lower,

    /// <summary><c>Term</c></summary>
    Capitalised,

    /// <summary><c>TERM</c></summary>
    Upper,
}
