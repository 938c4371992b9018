using Raft.AspNetCore;

namespace Raft.Host.Http;

/// <summary>A node's operations for operators, for an <see cref="HttpServer"/>.</summary>
internal interface INodeOperations : IRunningNode;
