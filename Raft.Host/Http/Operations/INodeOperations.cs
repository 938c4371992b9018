using Raft.Host.Store;

namespace Raft.Host.Http;

/// <summary>A node's operations for operators, for an <see cref="HttpServer"/>.</summary>
public interface INodeOperations : IRunningNode;
