// What a departure means for the voters. Pure, and without imports, so that clusterctl starts quickly.

/**
 * Whether a departure reduces the voters to one. A cluster never has two voters, so one of the last two machines has the only vote.
 * @param staying the number of other members, without laptops
 */
export const leavesSingleVoter = (voters: number, staying: number): boolean => voters >= 3 && staying < 3;
