using Akka.Actor;

namespace Raft.Actors.Remoting;

/// <summary>Why there is no connection. The log of the program has these names in small letters.</summary>
internal enum ConnectCause
{
    /// <summary>The name has no address.</summary>
    Dns,

    /// <summary>Nothing listens on the port.</summary>
    Refused,

    /// <summary>The other end does not respond.</summary>
    Timeout,

    /// <summary>Another error of the network, such as a missing route.</summary>
    Network,

    /// <summary>This end has refused the certificate of the other.</summary>
    Certificate,

    /// <summary>The connection has ended before the other end has greeted.</summary>
    Handshake,

    /// <summary>An open connection has ended.</summary>
    Closed,
}

/// <summary>An attempt to connect has failed. The message says what to check.</summary>
internal sealed class ConnectException(ConnectCause cause, string message) : IOException(message)
{
    public ConnectCause Cause => cause;

    /// <summary>The certificate that this end has refused and why, as the end of a sentence; or null.</summary>
    public string? Refused { get; init; }
}

/// <summary>On the event stream: an attempt to connect has failed.</summary>
internal sealed record ConnectFailed(Address Remote, ConnectCause Cause, string Reason)
    : INoSerializationVerificationNeeded;

/// <summary>On the event stream: a message from or to a peer is on a slow link, and its bytes arrive.</summary>
internal sealed record BytesMoving(Address Remote) : INoSerializationVerificationNeeded;
