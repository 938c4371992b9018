using Raft.AspNetCore;

namespace Raft.Host.Client;

/// <summary>The answer of one node to a request for its status.</summary>
/// <param name="Address">Its HTTP address.</param>
/// <param name="Status">Its status, if it sent one.</param>
/// <param name="Error">Why there is no status.</param>
/// <param name="Refused">Whether no process listens at the address.</param>
/// <param name="Denied">Its answer, if it refuses the request.</param>
internal sealed record NodeView(
    Uri Address, StatusBody? Status, string? Error, bool Refused, HttpAnswer? Denied = null)
{
    /// <summary>Its name, from its own status or from another node.</summary>
    public string? Name { get => Status?.Node ?? field; init; }

    /// <summary>The answer, if something else than a node has sent it. A proxy may pass on the next request.</summary>
    internal HttpAnswer? Foreign { get; init; }

    /// <summary>Whether it has not answered in time.</summary>
    internal bool IsSilent { get; init; }

    /// <summary>Whether another process has reported that, so that the address is not the silent node's.</summary>
    internal bool IsRelayed { get; init; }
}
