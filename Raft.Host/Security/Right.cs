namespace Raft.Host.Security;

/// <summary>The rights of a client. Each right includes those before it.</summary>
internal enum Right
{
    /// <summary>Only health checks.</summary>
    None,

    /// <summary>Read keys, values, the log and the status.</summary>
    Read,

    /// <summary>Change keys and values.</summary>
    Write,

    /// <summary>Change members, transfer leadership, take snapshots and backups.</summary>
    Admin,
}
