using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Raft.Actors.Protocol;

/// <summary>A host has many spellings. Each use of it needs one of them.</summary>
internal static class HostNames
{
    /// <summary>An IP address as the host of an actor system.</summary>
    public static string Of(IPAddress address) =>
        address.AddressFamily == AddressFamily.InterNetworkV6 ? $"[{address}]" : $"{address}";

    /// <summary>A host as an actor system spells its own. Akka.Remote drops messages to any other spelling.</summary>
    public static string InAkka(string host) =>
        IPAddress.TryParse(host, out var address) ? Of(address) : host.ToLowerInvariant();

    /// <summary>The same for <c>host:port</c>.</summary>
    public static string WithPortInAkka(string address) =>
        address.LastIndexOf(':') is > 0 and var colon ? InAkka(address[..colon]) + address[colon..] : address;

    /// <summary>
    /// The <c>host:port</c> of a member's or an actor system's address, in one spelling. Addresses are compared by it.
    /// </summary>
    public static string PlaceOf(string address) =>
        WithPortInAkka(address[(address.LastIndexOf('@') + 1)..].TrimEnd('/'));

    /// <summary>A name in ASCII and small letters. A final dot stays: it turns off the search domains.</summary>
    public static string InDns(string host)
    {
        var small = host.ToLowerInvariant();
        try
        {
            return Ascii.IsValid(small) ? small : new IdnMapping().GetAscii(small);
        }
        catch (ArgumentException)
        {
            return small;                       // its lookup reports that there is no such name
        }
    }

    /// <summary>A <c>host:port</c> with an international name as <c>raft init</c> writes it. Others stay.</summary>
    public static string WithPortInAscii(string address) =>
        !Ascii.IsValid(address) && address.LastIndexOf(':') is > 0 and var colon
            ? InDns(address[..colon]) + address[colon..]
            : address;

    /// <summary>A host as a certificate has it: without brackets, and without a final dot.</summary>
    public static string InCertificate(string host) => InDns(host).Trim('[', ']').TrimEnd('.');

    /// <summary>The same as <see cref="IsLoopback"/> for a <c>host:port</c>.</summary>
    public static bool IsOnLoopback(string place) => IsLoopback(place[..Math.Max(0, place.LastIndexOf(':'))]);

    /// <summary>Whether the spelling alone says that a host is this machine.</summary>
    public static bool IsLoopback(string host) =>
        IPAddress.TryParse(host, out var address) ? IPAddress.IsLoopback(address) : InCertificate(host) == "localhost";
}
