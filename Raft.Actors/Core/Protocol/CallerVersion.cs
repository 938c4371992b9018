namespace Raft.Actors.Protocol;

/// <summary>What a client of this library tells about itself.</summary>
internal static class CallerVersion
{
    /// <summary>The <see cref="ClientCall.Version"/> of every call.</summary>
    public const int Present = 3;

    /// <summary>
    /// The number before the first command of a session that a client opened for itself. Clients over HTTP may use only
    /// lower numbers, so they cannot take one of these. Stored sessions have such numbers.
    /// </summary>
    public const long SequenceBase = 1L << 55;
}
