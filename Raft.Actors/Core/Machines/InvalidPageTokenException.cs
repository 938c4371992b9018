namespace Raft.Actors.Machines;

/// <summary>
/// The token of a page is damaged, or is from another range or an earlier type of key. It is the caller's mistake, so
/// an HTTP API should respond with 400.
/// </summary>
public sealed class InvalidPageTokenException() : Exception(Reason)
{
    /// <summary>Clients of other versions recognize the failure by this text, so it never changes.</summary>
    internal const string Reason =
        "The page token is damaged, outdated or from another list. Begin again with the first page";
}
