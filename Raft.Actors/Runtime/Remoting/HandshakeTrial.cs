using Akka.Actor;
using Akka.Event;

namespace Raft.Actors.Remoting;

/// <summary>The result of a fresh TLS handshake with a member, which Akka.Remote does not see.</summary>
/// <param name="IsReached">Whether the member has responded at all.</param>
/// <param name="Refusal">Who has refused which certificate, as a clause; or null.</param>
internal readonly record struct HandshakeTrial(bool IsReached, string? Refusal = null)
{
    // With TLS 1.3, a client learns of a refusal only because the connection ends.
    private static readonly TimeSpan RefusalWait = TimeSpan.FromSeconds(1.5);

    /// <summary>A member that stops also ends a connection, so only a second refusal counts.</summary>
    public static async Task<HandshakeTrial> Run(PeerSockets sockets, PeerHandshake tls, Address member) =>
        await Once(sockets, tls, member) is { Refusal: null } first ? first : await Once(sockets, tls, member);

    private static async Task<HandshakeTrial> Once(PeerSockets sockets, PeerHandshake tls, Address member)
    {
        using var limit = new CancellationTokenSource(sockets.Timeout);
        var hasShaken = false;
        try
        {
            using var socket = await sockets.Connect(member, limit.Token);
            await using var stream = await tls.Run(
                new PeerStream(socket, expectsThread: false), member, isClient: true, NoLogger.Instance, limit.Token);
            hasShaken = true;
            // The other end closes a silent connection at its own time limit.
            limit.CancelAfter(sockets.Timeout / 2 < RefusalWait ? sockets.Timeout / 2 : RefusalWait);
            return await stream.ReadAsync(new byte[1], limit.Token) == 0 ? RefusesOwn() : new(IsReached: true);
        }
        catch (Exception failure) when (PeerConnection.IsLost(failure))
        {
            return failure switch
            {
                ConnectException { Refused: { } other } => new(true, $"this node refuses its certificate {other}"),
                OperationCanceledException => new(hasShaken),
                System.Security.Authentication.AuthenticationException => RefusesOwn(),
                _ => hasShaken ? RefusesOwn() : new(IsReached: false),
            };
        }

        HandshakeTrial RefusesOwn() =>
            new(true, $"it refuses this node's certificate ({PeerHandshake.NameOf(tls.Files!().Own.Certificate)})");
    }
}
