using System.Globalization;
using System.Net;

namespace Raft.Actors.Protocol;

/// <summary>The rules for a member's name, address and priority.</summary>
internal static class MemberRules
{
    /// <summary>The highest priority.</summary>
    public const int MaxPriority = 100;

    /// <summary>The most members of a group. Their configuration fits into a frame of the transport.</summary>
    public const int MaxMembers = 100;

    /// <summary>The characters of a valid name.</summary>
    public static readonly string NameRule = $"1 to {NodeId.MaxLength} letters, digits, '-', '_' or '.'";

    /// <summary>What is wrong with the first member that is not valid, or null if all are valid.</summary>
    public static string? FindProblem(IReadOnlyCollection<Member> members) => members.Count > MaxMembers
        ? $"there are {members.Count} members, and the limit is {MaxMembers}"
        : members.Select(FindProblem).FirstOrDefault(problem => problem is not null);

    /// <summary>
    /// Whether a text is the address of a node's Akka.Remote: host:port, or protocol://system@host:port.
    /// </summary>
    public static bool IsAddress(string? text)
    {
        if (text?.IndexOf("://", StringComparison.Ordinal) is not (>= 0 and var protocol))
            return IsHostAndPort(text);
        var at = text.IndexOf('@', protocol);
        return protocol > 0 && at > protocol + "://".Length && IsHostAndPort(text[(at + 1)..]);
    }

    /// <summary>Whether a text is host:port. The host is a name or an IP address.</summary>
    public static bool IsHostAndPort(string? text) => EndPoint(text) is not null;

    /// <summary>Reads host:port. Returns null if the text is something else.</summary>
    public static DnsEndPoint? EndPoint(string? text)
    {
        var colon = text?.LastIndexOf(':') ?? -1;
        return colon > 0
            && Uri.CheckHostName(text![..colon]) != UriHostNameType.Unknown
            && int.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            && port is > 0 and <= 65535
            ? new DnsEndPoint(text[..colon], port)
            : null;
    }

    private static string? FindProblem(Member member) => member switch
    {
        _ when !NodeId.IsValid(member.Node.Value) =>
            $"\"{member.Node.Value}\" is not a valid name: use {NameRule}",
        _ when !IsAddress(member.Address) =>
            $"the address of {member.Node} is \"{member.Address}\", and it must be host:port",
        { Priority: < 0 or > MaxPriority } =>
            $"the priority of {member.Node} is {member.Priority}, and it must be from 0 to {MaxPriority}",
        _ => null,
    };
}
