using System.Globalization;
using Raft.Specs.Measure.OtherLibraries;

// The arguments are the library, the node's folder, its port, and the ports of all nodes.
var ports = args[3].Split(',').Select(port => int.Parse(port, CultureInfo.InvariantCulture)).ToArray();
var own = int.Parse(args[2], CultureInfo.InvariantCulture);
Directory.CreateDirectory(args[1]);
await (args[0] == "dotnext" ? DotNextNode.Run(args[1], own, ports) : KommanderNode.Run(args[1], own, ports));
