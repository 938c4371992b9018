using System.Globalization;
using Raft.Specs.Tools.Measure.OtherLibraries;

// The arguments are the library, the node's folder, its port, the ports of all nodes, and the number of groups.
var (own, ports) = (Number(args[2]), args[3].Split(',').Select(Number).ToArray());
Directory.CreateDirectory(args[1]);
await (args[0] == "dotnext"
    ? DotNextNode.Run(args[1], own, ports)
    : KommanderNode.Run(args[1], own, ports, Number(args[4])));

static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
