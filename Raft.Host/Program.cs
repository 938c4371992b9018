using Raft.Host.Cli;
using Raft.Host.Nodes;

if (args is ["node", ..])
    NodeRuntime.Configure();
return await CommandLine.Run(args);
